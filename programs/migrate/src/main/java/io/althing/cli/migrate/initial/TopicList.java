package io.althing.cli.migrate.initial;

import io.althing.client.messaging.TopicSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Reads a list of topics. Each line is `NAME [queues=N] [type=TYPE]`, and `#` begins a comment.
public final class TopicList {
    private static final int QUEUES_MAX = 64;

    /// A topic with the file and the line that declare it.
    public record Topic(String place, TopicSettings settings) {}

    private TopicList() {}

    /// Reads a list.
    ///
    /// @throws IOException if a line is invalid; the message has the file and the line
    public static List<Topic> read(Path file) throws IOException {
        List<Topic> topics = new ArrayList<>();
        Set<String> names = new HashSet<>();
        List<String> lines = InitialFile.text(file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String place = file + ":" + (i + 1);
            List<String> words = List.of(lines.get(i).split("#", 2)[0].strip().split("\\s+"));
            if (words.getFirst().isEmpty()) {
                continue;
            }
            if (!words.getFirst().matches("[\\w.%|-]+") || !names.add(words.getFirst())) {
                throw new IOException(place + ": the name of the topic is invalid, or is given twice: correct it");
            }
            topics.add(new Topic(place, settings(words, place)));
        }
        return topics;
    }

    private static TopicSettings settings(List<String> words, String place) throws IOException {
        TopicSettings settings = TopicSettings.of(words.getFirst());
        for (String word : words.subList(1, words.size())) {
            String value = word.substring(word.indexOf('=') + 1);
            if (word.matches("queues=[1-9]\\d?") && Integer.parseInt(value) <= QUEUES_MAX) {
                settings = settings.queues(Integer.parseInt(value));
            } else if (word.matches("type=(any|normal|ordered|delayed|transactional)")) {
                settings = settings.type(TopicSettings.Type.valueOf(value.toUpperCase(Locale.ROOT)));
            } else {
                throw new IOException(place + ": write each topic on its own line, as NAME [queues=1 to " + QUEUES_MAX
                        + "] [type=any, normal, ordered, delayed or transactional]");
            }
        }
        return settings;
    }
}
