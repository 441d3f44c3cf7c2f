package io.althing.build;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The environment of a machine that has only a JDK, git and the basic tools of Unix, and no
/// locale. The build and the tests without a tag always run in it. So they cannot depend on a
/// program that a developer or CI happens to have installed.
final class BareEnvironment {
    /// The programs that remain on the `PATH`. Apart from git, the smallest image of Debian has all
    /// of them.
    private static final List<String> TOOLS = List.of("""
            awk basename bash cat chmod cp cut date dirname echo env expr false find git grep gzip head id kill ln ls
            mkdir mkfifo mktemp mv nice printf pwd readlink rm sed sh sleep sort stty tail tar test touch tr true uname
            wc which""".split("\\s+"));

    private BareEnvironment() {}

    /// Removes the locale from an environment, and replaces its `PATH` by the JDK and the basic
    /// tools. The locale stays only if the path of the checkout, the home folder or the JDK needs it.
    ///
    /// @param tools the folder in which this method creates links to the basic tools
    static void apply(Map<String, String> environment, Path tools) throws IOException {
        try (Stream<Path> oldLinks = Files.list(Files.createDirectories(tools))) {
            for (Path link : oldLinks.toList()) {
                Files.delete(link);
            }
        }
        for (String name : TOOLS) {
            Optional<Path> program = find(name, environment.getOrDefault("PATH", ""));
            if (program.isPresent()) {
                Files.createSymbolicLink(tools.resolve(name), program.get());
            }
        }
        // Without a locale, Java cannot open a file whose path has characters outside ASCII.
        String paths = tools + System.getProperty("user.home") + System.getProperty("java.home");
        if (StandardCharsets.US_ASCII.newEncoder().canEncode(paths)) {
            environment.keySet().removeIf(name -> name.matches("LANG|LANGUAGE|LC_.*"));
        }
        environment.put("PATH", Path.of(System.getProperty("java.home"), "bin") + File.pathSeparator + tools);
    }

    private static Optional<Path> find(String name, String path) {
        return Stream.of(path.split(File.pathSeparator))
                .map(folder -> Path.of(folder, name).toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }
}
