package io.althing.cli.migrate.compose;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// What the last stage of a Dockerfile says about an image.
///
/// @param from the image that it extends, or an empty string
/// @param copies the files that `COPY` and `ADD` take from the project
/// @param command the words of `ENTRYPOINT` and `CMD`
record Dockerfile(String from, List<Mount> copies, List<String> command) {
    static final Dockerfile NONE = new Dockerfile("", List.of(), List.of());

    static Dockerfile parse(String text, Path context) {
        String from = "";
        List<Mount> copies = new ArrayList<>();
        List<String> command = new ArrayList<>();
        for (String line : text.replace("\\\n", " ").lines().toList()) {
            List<String> words = Arrays.stream(line.split("[\\s\\[\\]\",]+"))
                    .filter(word -> !word.isEmpty())
                    .toList();
            List<String> operands = words.stream()
                    .skip(1)
                    .dropWhile(word -> word.startsWith("--"))
                    .toList();
            if (operands.isEmpty()) {
                continue;
            }
            switch (words.getFirst().toUpperCase(Locale.ROOT)) {
                case "FROM" -> {
                    from = operands.getFirst();
                    copies.clear();
                    command.clear();
                }
                case "COPY", "ADD" -> {
                    if (!line.contains("--from")) {
                        operands.subList(0, operands.size() - 1)
                                .forEach(source -> addCopies(context, source, operands.getLast(), copies));
                    }
                }
                case "ENTRYPOINT", "CMD" -> command.addAll(words.subList(1, words.size()));
                default -> {}
            }
        }
        return new Dockerfile(from, copies, command);
    }

    private static void addCopies(Path context, String source, String target, List<Mount> copies) {
        int nameAt = source.lastIndexOf('/') + 1;
        List<Path> files = source.contains("*")
                ? ProjectFiles.matching(context.resolve("./" + source.substring(0, nameAt)), source.substring(nameAt))
                : List.of(context.resolve("./" + source));
        files.forEach(file -> copies.add(new Mount(source, file.normalize(), target)));
    }
}
