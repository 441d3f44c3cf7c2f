package io.althing.architecture.docs;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;

/// A Markdown file of the checkout.
///
/// @param name its path in the checkout
public record Page(String name, String text) {
    static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();

    static List<Page> all() throws IOException {
        List<Page> pages = new ArrayList<>();
        for (Path file : files(".md")) {
            pages.add(new Page(CHECKOUT.relativize(file).toString(), Files.readString(file)));
        }
        return pages;
    }

    /// Returns the files of the checkout whose names end with `suffix`, without those of builds.
    public static List<Path> files(String suffix) throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(CHECKOUT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                boolean isBuilt = folder.getFileName().toString().matches("target|node_modules|\\.git|\\.althing");
                return isBuilt && !folder.equals(CHECKOUT) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(suffix)) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files.stream().sorted().toList();
    }

    Path file() {
        return CHECKOUT.resolve(name);
    }
}
