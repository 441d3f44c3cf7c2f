package io.althing.format.hcl.function;

import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// HCL's functions for files and paths, such as `file` and `basename`.
final class FileFunctions {
    private FileFunctions() {}

    static void addTo(Map<String, Builtin> table) {
        table.put("file", Builtin.text("s", given -> given.fileText(0)));
        table.put("fileexists", Builtin.test("s", given -> {
            CallArguments.require(!Files.isDirectory(given.path(0)), given.text(0) + " is a directory");
            return Files.exists(given.path(0));
        }));
        table.put("fileset", Builtin.of("ss", new Type.SetOf(Type.STRING), FileFunctions::matching));
        table.put(
                "abspath",
                Builtin.text(
                        "s",
                        given -> given.directory()
                                .resolve(given.text(0))
                                .toAbsolutePath()
                                .normalize()
                                .toString()));
        table.put("pathexpand", Builtin.text("s", given -> CallArguments.expandHome(given.text(0))));
        table.put("dirname", Builtin.text("s", given -> {
            String parent = Path.of(given.text(0).substring(0, given.text(0).lastIndexOf('/') + 1))
                    .normalize()
                    .toString();
            return parent.isEmpty() ? "." : parent;
        }));
        table.put(
                "basename",
                Builtin.text(
                        "s",
                        given -> given.text(0).isEmpty()
                                ? "."
                                : Objects.toString(Path.of(given.text(0)).getFileName(), "/")));
    }

    private static Value matching(CallArguments given) {
        Path root = given.path(0).toAbsolutePath().normalize();
        String pattern = given.text(1).replaceFirst("^\\.?/", "");
        CallArguments.require(
                !pattern.contains(".."), "patterns with .. are not supported; put it into the first argument");
        // For Terraform, **/ also matches no directory at all.
        PathMatcher matcher = FileSystems.getDefault().getPathMatcher("glob:" + pattern.replace("**/", "{**/,}"));
        if (!Files.isDirectory(root)) {
            return Value.set(Type.STRING, List.of());
        }
        int depth = pattern.contains("**") ? Integer.MAX_VALUE : pattern.split("/", -1).length;
        try (Stream<Path> files = Files.walk(root, depth, FileVisitOption.FOLLOW_LINKS)) {
            return Value.set(
                    Type.STRING,
                    files.filter(Files::isRegularFile)
                            .map(root::relativize)
                            .filter(matcher::matches)
                            .map(path -> Value.of(path.toString()))
                            .toList());
        } catch (IOException | UncheckedIOException e) {
            throw new ValueException("cannot list " + given.text(0) + ": " + e.getMessage());
        }
    }
}
