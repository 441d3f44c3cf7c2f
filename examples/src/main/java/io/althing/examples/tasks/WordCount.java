package io.althing.examples.tasks;

import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/// Counts the words of files: one task for each file, and a tree of tasks that add up their counts.
/// Without arguments it counts a text of its own.
public final class WordCount {
    private static final int SAMPLES = 16;
    private static final int SHOWN = 3;

    private WordCount() {}

    public static Map<String, Integer> count(String text) {
        Map<String, Integer> counts = new HashMap<>();
        for (String word : text.toLowerCase(Locale.ROOT).split("\\P{L}+", -1)) {
            if (!word.isEmpty()) {
                counts.merge(word, 1, Integer::sum);
            }
        }
        return counts;
    }

    public static Map<String, Integer> add(Map<String, Integer> left, Map<String, Integer> right) {
        Map<String, Integer> sum = new HashMap<>(left);
        right.forEach((word, count) -> sum.merge(word, count, Integer::sum));
        return sum;
    }

    public static void main(String[] files) throws IOException {
        Ray.init();
        Deque<ObjectRef<Map<String, Integer>>> counts = new ArrayDeque<>();
        for (int i = 0; i < (files.length == 0 ? SAMPLES : files.length); i++) {
            String text = files.length == 0
                    ? "The leader sends the log, and the follower stores the log of its leader's log. ".repeat(2_000)
                    : Files.readString(Path.of(files[i]));
            counts.add(Ray.task(WordCount::count, text).remote());
        }
        // Passing a reference makes the task wait for its value instead of the caller, so this loop does not block.
        while (counts.size() > 1) {
            counts.add(
                    Ray.task(WordCount::add, counts.remove(), counts.remove()).remote());
        }
        counts.remove().get().entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed().thenComparing(Map.Entry::getKey))
                .limit(SHOWN)
                .forEach(each -> System.out.println(each.getValue() + " " + each.getKey()));
        Ray.shutdown();
    }
}
