package io.althing.compatibility.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.althing.compatibility.redis.RandomKeys.Dataset;
import io.althing.platform.differential.Difference;
import io.althing.platform.differential.Differential;
import io.althing.platform.differential.ListedDifferences;
import io.althing.testkit.TestCluster;
import io.althing.testkit.migration.MigrateCtl;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import io.althing.testkit.redis.ValkeyProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// Writes generated keys into Valkey, and copies them with `ctl migrate from redis`, both from
/// Valkey's RDB file and from the running server. The cluster must then have the same keys, values
/// and expiry times, and the command must have counted every key that it leaves out.
///
/// Each character in a name or a value stands for one byte.
class RedisMigrationDifferentialTest {
    private static final int DATABASES = 16;
    private static final int MIB = 1 << 20;

    /// The command copies the remaining time to live, so an expiry moves by the duration of a request.
    private static final long EXPIRY_TOLERANCE_MILLIS = 5_000;

    private static final Pattern LEFT_OUT = Pattern.compile("does not carry over: (.+?) \\((\\d+): ");

    private static final String INTENDED = """
            # The cluster stores the score -0 as 0. The two are equal in every comparison, range and order.
            -zset .* original <-0\\.0>, ours <0\\.0>
            """;

    /// A key as a client reads it.
    ///
    /// @param elements the fields with their values, the members with their scores, or the elements
    ///     by their index
    private record Key(
            int database,
            String name,
            String type,
            Map<String, String> elements,
            List<String> expiringFields,
            long expiresMillis) {}

    @TempDir
    Path folder;

    @Test
    @Tag("extended")
    void aFewKeysMoveUnchanged() throws IOException {
        check(2, 60, false);
    }

    @Test
    @Tag("thorough")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void keysUpToTheLimitsMoveUnchangedAndTheOthersAreReported() throws IOException {
        check(12, 120, true);
    }

    private void check(int cases, int keys, boolean hasLargeKeys) throws IOException {
        try (var valkey = ValkeyProcess.start(ForeignPrograms.find("valkey-server"), folder, "--databases", "18");
                var cluster = TestCluster.inJvm(1).withProtocols("redis").startAll();
                var ctl = new MigrateCtl(cluster, "");
                var real = new Jedis("127.0.0.1", valkey.port(), 60_000);
                var ours = new Jedis("127.0.0.1", cluster.protocolPort(0, "redis"), 60_000)) {
            var systems = new Systems(real, ours, ctl, cluster.protocolPort(0, "redis"));
            Differential.of(
                            random -> new RandomKeys(random).dataset(keys, hasLargeKeys),
                            data -> systems.compareBothWays(data, folder.resolve("dump.rdb"), valkey.port()))
                    .allowing(ListedDifferences.parse(INTENDED))
                    .check(cases);
        }
    }

    private record Systems(Jedis real, Jedis ours, MigrateCtl ctl, int ourPort) {
        List<Difference> compareBothWays(Dataset data, Path file, int realPort) {
            call(real, "FLUSHALL");
            call(
                    real,
                    Stream.concat(Stream.of("CONFIG", "SET"), data.settings().stream())
                            .toList());
            call(real, "FUNCTION", "LOAD", "REPLACE", "#!lua name=f\nredis.register_function('f', function() end)");
            data.commands().stream().filter(each -> !each.contains("HPEXPIRE")).forEach(each -> call(real, each));
            call(real, "SET", "expires after the file is written", "", "PX", "100");
            call(real, "SAVE");
            Polling.await("the key expires", () -> !real.exists("expires after the file is written"));
            var found = new ArrayList<>(compare("file", file.toString(), data.prefix()));

            data.commands().stream()
                    .filter(each -> each.contains("HPEXPIRE") || each.contains("SELECT"))
                    .forEach(each -> call(real, each));
            found.addAll(compare("server", "--from 127.0.0.1:" + realPort, data.prefix()));

            if (real.info("keyspace").matches("(?s).*keys_with_volatile_items=[1-9].*")) {
                call(real, "SAVE");
                call(ours, "FLUSHALL");
                migrate(1, file.toString());
                found.addAll(Difference.between(
                        "refused-file", 0, read(ours, DATABASES).size()));
            }
            return found;
        }

        private String migrate(int exitCode, String arguments) {
            return ctl.run(exitCode, "from redis " + arguments + " --to 127.0.0.1:" + ourPort);
        }

        private List<Difference> compare(String way, String source, String prefix) {
            Map<String, Key> expected = read(real, DATABASES + 2);
            expected.values().removeIf(key -> !key.name().startsWith(prefix));
            Map<String, Integer> leftOut = new TreeMap<>();
            expected.values().removeIf(key -> leaveOut(key, leftOut));

            call(ours, "FLUSHALL");
            String output =
                    migrate(leftOut.isEmpty() ? 0 : 3, source + (prefix.isEmpty() ? "" : " --prefix " + prefix));
            Map<String, Integer> reported = new TreeMap<>();
            LEFT_OUT.matcher(output)
                    .results()
                    .forEach(each -> reported.put(each.group(1), Integer.valueOf(each.group(2))));
            var found = new ArrayList<>(Difference.between(way + "-report", leftOut, reported));

            Map<String, Key> actual = read(ours, DATABASES);
            expected.forEach((id, key) -> found.addAll(differences(way, key, actual.remove(id))));
            actual.keySet().forEach(id -> found.add(new Difference(way + " " + shown(id), "", "no key", "a key")));
            return found;
        }
    }

    /// Applies the documented limits to a key of the source: removes its expiring fields, and counts
    /// what is left out by the words of the command's report. Returns whether the whole key is left out.
    private static boolean leaveOut(Key key, Map<String, Integer> counts) {
        for (String field : key.expiringFields()) {
            key.elements().remove(field);
            counts.merge("fields of hashes that expire", 1, Integer::sum);
        }
        if (key.type().equals("hash") && key.elements().isEmpty()) {
            return true;
        }
        boolean hasNames = List.of("hash", "set", "zset").contains(key.type());
        long bytes = key.name().length();
        long longestName = 0;
        for (var each : key.elements().entrySet()) {
            bytes += each.getValue().length() + (hasNames ? each.getKey().length() : 0);
            longestName = Math.max(longestName, hasNames ? each.getKey().length() : 0);
        }
        int words = key.elements().size() * (key.type().matches("hash|zset") ? 2 : 1);
        String reason;
        if (key.type().equals("stream")) {
            reason = "keys of the type stream";
        } else if (key.database() >= DATABASES) {
            reason = "keys in databases above 15";
        } else if (bytes > MIB || words > 20_000) {
            reason = "keys above 1 MiB, 20,000 elements or 10,000 fields";
        } else if (bytes + 32L * words > 1_500_000) {
            reason = "keys that are too large for one transaction";
        } else if (Math.max(key.name().length(), longestName) > 4_096
                || key.elements().size() * (key.name().length() + longestName) > 8 * MIB) {
            reason = "keys with too long names";
        } else {
            return false;
        }
        counts.merge(reason, 1, Integer::sum);
        return true;
    }

    private static List<Difference> differences(String way, Key original, Key ours) {
        String subject = "%s-%s %d/%s".formatted(way, original.type(), original.database(), shown(original.name()));
        if (ours == null || !ours.type().equals(original.type())) {
            return List.of(new Difference(subject, "/type", original.type(), ours == null ? "none" : ours.type()));
        }
        if (Math.abs((double) original.expiresMillis() - ours.expiresMillis()) > EXPIRY_TOLERANCE_MILLIS) {
            return List.of(
                    new Difference(subject, "/expiry", "" + original.expiresMillis(), "" + ours.expiresMillis()));
        }
        return Difference.between(subject, original.elements(), ours.elements()).stream()
                .map(each -> new Difference(
                        subject + " at " + shown(each.path()), "/value", shown(each.original()), shown(each.ours())))
                .toList();
    }

    private static String shown(String text) {
        String start = text.substring(0, Math.min(40, text.length()));
        return (start.matches("\\p{Print}*") ? start : "0x" + HexFormat.of().formatHex(start.getBytes(ISO_8859_1)))
                + (start.equals(text) ? "" : "... of " + text.length() + " bytes");
    }

    /// Reads all keys of a server, and returns them by database and name.
    private static Map<String, Key> read(Jedis redis, int databases) {
        Map<String, Key> keys = new TreeMap<>();
        for (int database = 0; database < databases; database++) {
            redis.select(database);
            for (String name : call(redis, "KEYS", "*")) {
                keys.put(database + "/" + name, read(redis, database, name));
            }
        }
        return keys;
    }

    private static Key read(Jedis redis, int database, String name) {
        String type = call(redis, "TYPE", name).getFirst();
        Map<String, String> elements = new TreeMap<>();
        switch (type) {
            case "string" -> elements.put("", call(redis, "GET", name).getFirst());
            case "list" ->
                call(redis, "LRANGE", name, "0", "-1").forEach(each -> elements.put("" + elements.size(), each));
            case "set" -> call(redis, "SMEMBERS", name).forEach(each -> elements.put(each, ""));
            case "hash" ->
                pairs(call(redis, "HGETALL", name)).forEach(each -> elements.put(each.getFirst(), each.getLast()));
            case "zset" ->
                // The systems may print the same number differently.
                pairs(call(redis, "ZRANGE", name, "0", "-1", "WITHSCORES"))
                        .forEach(each -> elements.put(
                                each.getFirst(),
                                "" + Double.parseDouble(each.getLast().replace("inf", "Infinity"))));
            default -> {}
        }
        List<String> expiring = new ArrayList<>();
        if (type.equals("hash")) {
            List<String> fields = List.copyOf(elements.keySet());
            List<String> times = call(
                    redis,
                    Stream.concat(Stream.of("HPTTL", name, "FIELDS", "" + fields.size()), fields.stream())
                            .toList());
            for (int i = 0; i < fields.size(); i++) {
                if (!times.get(i).equals("-1")) {
                    expiring.add(fields.get(i));
                }
            }
        }
        return new Key(
                database,
                name,
                type,
                elements,
                expiring,
                Long.parseLong(call(redis, "PEXPIRETIME", name).getFirst()));
    }

    private static Stream<List<String>> pairs(List<String> reply) {
        return reply.stream().gather(Gatherers.windowFixed(2));
    }

    private static List<String> call(Jedis redis, String... words) {
        return call(redis, List.of(words));
    }

    /// Sends a command, and returns the elements of its reply.
    private static List<String> call(Jedis redis, List<String> words) {
        Object reply = redis.sendCommand(
                () -> words.getFirst().getBytes(ISO_8859_1),
                words.stream().skip(1).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new));
        return (reply instanceof List<?> elements ? elements.stream() : Stream.of(reply))
                .map(each -> each instanceof byte[] bytes ? new String(bytes, ISO_8859_1) : Objects.toString(each))
                .toList();
    }
}
