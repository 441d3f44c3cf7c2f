package io.althing.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.feature.Features;
import io.althing.store.Store;
import io.althing.store.cluster.AppliedPosition;
import io.althing.store.engine.RocksDbDirectory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/// A data directory or a backup as one text file. After the line with the [State] come the files:
/// a line `file NAME SIZE_BYTES`, and the content without its trailing zeros, deflated and in
/// base64.
record PackedDirectory(Path file) {
    private static final String FILE = "\nfile ";

    /// No member reads these files, and they describe the machine.
    private static final String LEFT_OUT = "LOG.*|OPTIONS-.*|reserve";

    record State(long index, long revision, long hash) {
        static State of(Store store) {
            AppliedPosition applied = store.applied();
            return new State(applied.index(), applied.revision(), applied.stateHash());
        }

        @Override
        public String toString() {
            return "index " + index + " revision " + revision + " hash " + Long.toHexString(hash);
        }
    }

    /// Returns the files of a directory as text for [#write]. No member may be using the directory.
    static String pack(Path directory) throws IOException {
        var text = new StringBuilder();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path each : all.filter(Files::isRegularFile).sorted().toList()) {
                byte[] content = Files.readAllBytes(each);
                int end = content.length;
                while (end > 0 && content[end - 1] == 0) {
                    end--;
                }
                if (end > 0 && !each.getFileName().toString().matches(LEFT_OUT)) {
                    String name = directory.relativize(each).toString().replace('\\', '/');
                    text.append(FILE + name + " " + content.length + "\n").append(deflate(content, end));
                }
            }
        }
        return text.toString();
    }

    /// Writes the text file.
    ///
    /// @param head lines of comments
    void write(String head, State state, String files) throws IOException {
        Files.writeString(file, head + state + "\n" + files);
    }

    private static String deflate(byte[] content, int length) throws IOException {
        var deflated = new ByteArrayOutputStream();
        try (var out = new DeflaterOutputStream(deflated)) {
            out.write(content, 0, length);
        }
        return Base64.getMimeEncoder(120, new byte[] {'\n'}).encodeToString(deflated.toByteArray()) + "\n";
    }

    /// Creates the directory, and returns the state that its store had when it was packed.
    State unpack(Path directory) throws IOException {
        assertThat(file)
                .as("Each feature level has golden files. " + GoldenFiles.RULE)
                .exists();
        String[] parts = Files.readString(file).replace("\r", "").split(FILE, -1);
        for (String part : List.of(parts).subList(1, parts.length)) {
            String[] words = part.split("\\s", 3);
            Path target = directory.resolve(words[0]);
            Files.createDirectories(target.getParent());
            var deflated = new ByteArrayInputStream(Base64.getMimeDecoder().decode(words[2]));
            try (var in = new InflaterInputStream(deflated);
                    var out = new RandomAccessFile(target.toFile(), "rw")) {
                out.write(in.readAllBytes());
                out.setLength(Long.parseLong(words[1]));
            }
        }
        String[] words = parts[0].lines().toList().getLast().split(" ", -1);
        return new State(Long.parseLong(words[1]), Long.parseLong(words[3]), Long.parseUnsignedLong(words[5], 16));
    }

    static Store openStore(Path directory) {
        return Store.open(new RocksDbDirectory(directory.resolve("store")).open(), Features.stateMachines());
    }
}
