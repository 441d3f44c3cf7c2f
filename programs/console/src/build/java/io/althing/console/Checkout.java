package io.althing.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The files of the checkout, and their places on the site. Files are named by their paths from the root.
///
/// Pages link to each other and to sources as in a repository browser. The site knows no address of a repository to
/// send readers to, so each file or folder that is linked outside of `docs/` becomes a page too.
record Checkout(Path root) {
    static final String INDEX = "docs/README.md";

    private static final String DOCS = "docs/";
    private static final Pattern EXTERNAL = Pattern.compile("[a-z]+:|/");

    boolean exists(String file) {
        return !file.startsWith("..") && Files.exists(root.resolve(file));
    }

    boolean isFolder(String file) {
        return Files.isDirectory(root.resolve(file));
    }

    String read(String file) {
        try {
            return new String(Files.readAllBytes(root.resolve(file)), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the sorted paths of the files below a folder, relative to that folder, without the output of builds.
    static List<String> filesIn(Path folder) {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(entry -> !entry.endsWith("target"))
                    .flatMap(entry -> Files.isDirectory(entry)
                            ? filesIn(entry).stream().map(name -> entry.getFileName() + "/" + name)
                            : Stream.of(entry.getFileName().toString()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the file that a link in the file `from` leads to. Empty for another host, and for the same page.
    Optional<String> linkedFile(String from, String link) {
        String path = link.split("#", 2)[0];
        if (path.isEmpty() || EXTERNAL.matcher(path).lookingAt()) {
            return Optional.empty();
        }
        String decoded = URLDecoder.decode(path.replace("+", "%2B"), UTF_8);
        String file = Path.of(from).resolveSibling(decoded).normalize().toString();
        String readme = Path.of(file, "README.md").toString();
        if (isFolder(file) && exists(readme)) {
            return Optional.of(readme);
        }
        return Optional.of(isFolder(file) && file.startsWith(DOCS) ? INDEX : file);
    }

    static boolean isImage(String file) {
        return file.endsWith(".png") || file.endsWith(".svg");
    }

    static boolean isChinese(String file) {
        return file.endsWith(".zh.md");
    }

    /// Returns the same page in the other language, if there is one.
    Optional<String> translation(String file) {
        String other = isChinese(file) ? file.replaceFirst("zh\\.md$", "md") : file.replaceFirst("\\.md$", ".zh.md");
        return Optional.of(other).filter(_ -> file.endsWith(".md") && exists(other));
    }

    static String sitePath(String file) {
        if (file.equals(INDEX)) {
            return "index.html";
        }
        String path = file.startsWith(DOCS)
                ? file.substring(DOCS.length())
                : "repository/" + file.replaceAll("(^|/)\\.", "$1_");
        return isImage(file) ? path : path.replaceFirst("\\.md$", "") + ".html";
    }

    /// Returns the address of the file `to` for the page of the file `from`. It is relative, so that the site works
    /// below any path.
    static String address(String from, String to) {
        return Path.of("/" + sitePath(from))
                .getParent()
                .relativize(Path.of("/" + sitePath(to)))
                .toString();
    }
}
