package io.althing.compatibility.redis;

import static io.althing.platform.differential.Differential.pick;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.platform.differential.Boundaries;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;

/// Generates the keys of a Valkey server in all types and encodings, for the tests of migrations.
/// Each character in a name or a value stands for one byte.
final class RandomKeys {
    private static final int MIB = 1 << 20;

    /// The content of a server.
    ///
    /// @param settings the arguments of `CONFIG SET` that decide the encodings in an RDB file
    /// @param commands the commands that write the keys
    /// @param prefix the prefix of the keys to migrate; empty for all keys
    record Dataset(List<String> settings, List<List<String>> commands, String prefix) {
        @Override
        public String toString() {
            return "%d commands with the settings %s, --prefix '%s'".formatted(commands.size(), settings, prefix);
        }
    }

    private final Random random;
    private final Boundaries boundaries;
    private final List<List<String>> commands = new ArrayList<>();

    RandomKeys(Random random) {
        this.random = random;
        this.boundaries = new Boundaries(random);
    }

    /// Draws a dataset. In one of four, the migration can copy everything.
    ///
    /// @param hasLargeKeys whether to add keys at the limits of the migration, which take long to copy
    Dataset dataset(int keys, boolean hasLargeKeys) {
        boolean isAllSupported = random.nextInt(4) == 0;
        Set<String> used = new HashSet<>();
        while (used.size() < keys) {
            int database = boundaries.sometimes(0, () -> isAllSupported ? 15 : pick(random, 1, 15, 16, 17));
            String name =
                    boundaries.sometimes(pick(random, "a", "b") + random.nextInt(1_000), () -> name(isAllSupported));
            if (used.add(database + "/" + name)) {
                add("SELECT", "" + database);
                addKey(name, isAllSupported);
                if (random.nextInt(3) == 0) {
                    long far = pick(random, 1L << 31, 1L << 32, 1L << 42, 1L << 52);
                    add("PEXPIRE", name, "" + boundaries.sometimes(random.nextLong(3_600_000, 100_000_000), () -> far));
                }
            }
        }
        add("SELECT", "0");
        for (int i = 0; hasLargeKeys && !isAllSupported && i < 3; i++) {
            addLargeKey("a-large-" + i);
        }
        String settings = String.join(
                " ",
                "rdbcompression " + pick(random, "yes", "yes", "no"),
                // With these policies, the file has the idle time or the frequency of each key.
                "maxmemory-policy " + pick(random, "noeviction", "allkeys-lru", "allkeys-lfu"),
                "list-max-listpack-size " + pick(random, -2, -5, 1, 4),
                "list-compress-depth " + pick(random, 0, 1),
                "set-max-intset-entries " + pick(random, 512, 4),
                "set-max-listpack-value " + pick(random, 64, 100_000),
                "hash-max-listpack-value " + pick(random, 64, 100_000),
                "zset-max-listpack-value " + pick(random, 64, 100_000));
        return new Dataset(List.of(settings.split(" ")), commands, boundaries.sometimes("", () -> "a"));
    }

    private void addKey(String name, boolean isAllSupported) {
        int size = boundaries.sometimes(random.nextInt(1, 8), () -> pick(random, 63, 64, 128, 129, 513));
        IntFunction<String> element = i -> i < 8 ? value() : pick(random, "", "e") + i;
        IntFunction<String> member = i -> i < 8 ? name(isAllSupported) : element.apply(i);
        switch (random.nextInt(isAllSupported ? 9 : 11)) {
            case 0, 1 -> add("SET", name, value());
            case 2 -> addAll("RPUSH", name, size, i -> List.of(element.apply(i)));
            case 3 -> addAll("SADD", name, size, i -> List.of(member.apply(i)));
            case 4 -> {
                int bits = pick(random, 16, 32, 64);
                addAll("SADD", name, size, _ -> List.of("" + (random.nextLong() >> (64 - bits))));
            }
            case 5 -> addAll("HSET", name, size, i -> List.of(member.apply(i), element.apply(i)));
            case 6 -> addAll("ZADD", name, size, i -> List.of(score(), member.apply(i)));
            case 7 -> addAll("PFADD", name, size, i -> List.of(element.apply(i)));
            case 8 -> add("SETBIT", name, "" + random.nextInt(100_000), "1");
            case 9 -> {
                addAll("HSET", name, size, i -> List.of("f" + i, element.apply(i)));
                add("HPEXPIRE", name, "3600000", "FIELDS", "2", "f0", "f" + random.nextInt(size));
            }
            default -> addStream(name, size);
        }
    }

    /// Adds a stream. It is not copied, but the reader of a file must find its end.
    private void addStream(String name, int size) {
        for (int i = 1; i <= size; i++) {
            add("XADD", name, i + "-" + random.nextInt(2), "field", i < 8 ? value() : "");
        }
        for (int group = random.nextInt(3); group > 0; group--) {
            add("XGROUP", "CREATE", name, "g" + group, pick(random, "0", "$"));
            add("XREADGROUP", "GROUP", "g" + group, "reader", "COUNT", "" + random.nextInt(1, 4), "STREAMS", name, ">");
        }
        add("XDEL", name, "1-0");
    }

    private void addLargeKey(String name) {
        int beyond = random.nextInt(3) / 2;
        // With the larger size, the key is below 1 MiB, but does not fit into a transaction.
        int elementBytes = pick(random, 42, 50);
        switch (random.nextInt(7)) {
            case 0 -> add("SET", name, bytes(MIB - name.length() + beyond));
            case 1 -> addAll("RPUSH", name, 20_000 + beyond, _ -> List.of(bytes(elementBytes)));
            case 2 -> addAll("SADD", name, 20_000 + beyond, i -> List.of("" + i));
            case 3 -> addAll("HSET", name, 10_000 + beyond, i -> List.of("" + i, bytes(2 * elementBytes - 4)));
            case 4 -> addAll("ZADD", name, 10_000 + beyond, i -> List.of(score(), "" + i));
            // The cluster limits the number of elements times the length of the names to 8 MiB.
            case 5 -> addAll("RPUSH", name + "x".repeat(4_096 - name.length()), 2_048 + beyond, i -> List.of("" + i));
            default ->
                addAll("SADD", name, 2_048 + beyond, i -> List.of(i == 0 ? "x".repeat(4_096 - name.length()) : "" + i));
        }
    }

    /// Draws the name of a key or a field, or a member. The cluster accepts 4,096 bytes.
    private String name(boolean isSupported) {
        String name = value();
        return name.substring(0, Math.min(name.length(), isSupported || random.nextBoolean() ? 4_096 : 4_097));
    }

    /// Draws a text, a number or bytes, often at a size at which the encoding in a file changes.
    private String value() {
        return switch (random.nextInt(8)) {
            case 0, 1 -> new String(boundaries.text().getBytes(UTF_8), ISO_8859_1);
            case 2, 3 -> "" + pick(random, 1, -1) * boundaries.number(128, 4_096, 1 << 15, 1 << 23, 1L << 31);
            case 4 -> pick(random, "007", "-0", "+1", "1.0", "9223372036854775808", "\r\n", "\0");
            case 5 -> bytes(random.nextInt(20));
            case 6 -> bytes(random.nextInt(1, 300)).repeat(random.nextInt(1, 20));
            default -> bytes(pick(random, 64, 126, 4_096, 16_378, 16_384) + random.nextInt(-1, 2));
        };
    }

    private String score() {
        return switch (random.nextInt(4)) {
            case 0 -> pick(random, "inf", "-inf", "0", "-0", "4.9e-324", "1.7976931348623157e308", "1e22");
            case 1 -> "" + boundaries.number(128, 1L << 53);
            default -> "" + random.nextGaussian() * Math.pow(10, random.nextInt(-20, 20));
        };
    }

    private String bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return new String(bytes, ISO_8859_1);
    }

    private void add(String... words) {
        commands.add(List.of(words));
    }

    private void addAll(String command, String name, int size, IntFunction<List<String>> element) {
        List<String> words = new ArrayList<>(List.of(command, name));
        for (int i = 0; i < size; i++) {
            words.addAll(element.apply(i));
        }
        commands.add(words);
    }
}
