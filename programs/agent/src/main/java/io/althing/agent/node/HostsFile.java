package io.althing.agent.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.agent.node.runtime.PodFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// A file that pods see as `/etc/hosts`. It is mounted into running processes, so it must be
/// changed in place. A line never moves while others change, so that a concurrent reader cannot
/// miss it: a removed line becomes a comment, and a later line of the same length takes its place.
/// Not thread-safe.
final class HostsFile {
    private final Path file;
    private final Map<String, Long> positions = new HashMap<>();
    private final Map<Integer, ArrayDeque<Long>> freeByLength = new HashMap<>();
    private long size;

    /// @param start the text before the changing lines
    HostsFile(Path file, byte[] start) throws IOException {
        this.file = file;
        Files.deleteIfExists(file);
        Files.write(file, start);
        PodFiles.setMode(file, "rw-r--r--");
        this.size = start.length;
    }

    /// Makes the changing lines equal to the given ones, which must be ASCII.
    void update(Set<String> lines) throws IOException {
        if (lines.equals(positions.keySet())) {
            return;
        }
        try (var out = new RandomAccessFile(file.toFile(), "rw")) {
            for (String line : lines) {
                if (!positions.containsKey(line)) {
                    add(out, line);
                }
            }
            for (String line : List.copyOf(positions.keySet())) {
                if (!lines.contains(line)) {
                    long position = Objects.requireNonNull(positions.get(line));
                    out.seek(position);
                    out.write('#');
                    positions.remove(line);
                    freeByLength
                            .computeIfAbsent(line.length(), _ -> new ArrayDeque<>())
                            .add(position);
                }
            }
        }
    }

    private void add(RandomAccessFile out, String line) throws IOException {
        Long free = freeByLength.getOrDefault(line.length(), new ArrayDeque<>()).poll();
        long position = free == null ? size : free;
        // The first character comes last, so that the line is a comment until it is complete.
        out.seek(position);
        out.write(("#" + line.substring(1) + "\n").getBytes(UTF_8));
        out.seek(position);
        out.write(line.charAt(0));
        size = Math.max(size, position + line.length() + 1);
        positions.put(line, position);
    }
}
