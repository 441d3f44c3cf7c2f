package io.althing.embedded;

import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One value of [ClusterSettings#init], whose path has been found on this machine.
final class InitSource {
    private static final Pattern FORM = Pattern.compile("([\\w.:-]+(?:/[\\w.:-]+)?=)?(classpath:/?)?(.+)");

    /// `NAMESPACE=`, `NAMESPACE/GROUP=`, or the empty string.
    final String prefix;

    final Path path;

    private InitSource(String prefix, Path path) {
        this.prefix = prefix;
        this.path = path;
    }

    /// Finds the file or folder that a value names.
    ///
    /// @throws IllegalArgumentException if it does not exist
    static InitSource of(String value) {
        Matcher parts = FORM.matcher(value);
        if (!parts.matches()) {
            throw new IllegalArgumentException("the path of initial data is empty");
        }
        Path path = parts.group(2) == null ? Paths.get(parts.group(3)).toAbsolutePath() : resource(parts.group(3));
        if (!Files.exists(path)) {
            throw new IllegalArgumentException("the initial data " + path + " does not exist");
        }
        return new InitSource(parts.group(1) == null ? "" : parts.group(1), path);
    }

    private static Path resource(String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        URL url = (loader == null ? InitSource.class.getClassLoader() : loader).getResource(name);
        if (url == null) {
            throw new IllegalArgumentException("the class path has no resource '" + name + "' with initial data");
        } else if (!url.getProtocol().equals("file")) {
            throw new IllegalArgumentException(
                    "the initial data " + url + " is inside a jar. Put it into the resources of this project's tests");
        }
        try {
            return Paths.get(url.toURI());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("the initial data " + url + " has no valid path", e);
        }
    }
}
