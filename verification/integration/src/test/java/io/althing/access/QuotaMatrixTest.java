package io.althing.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.StorageQuota;
import io.althing.store.data.KeyspaceUsage;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fills each feature in turn to its quota. The feature must then refuse new data in the words of
/// its protocols, and still serve renewals, releases and deletions. All other features must accept
/// new data. The requests are in `quota-matrix.txt`. Those in `quota-lowered.txt` run after an
/// operator has lowered all quotas to almost nothing.
@Tag("extended")
class QuotaMatrixTest {
    /// Only the leader's controller writes the copies of other data centres.
    private static final String WITHOUT_CLIENTS = "datacenters";

    /// This keyspace has one record for each of at most 16 live migrations, and no data of clients.
    private static final String WITHOUT_DATA = "migrations";

    /// No request deletes a transaction, and the shortest retention is too long for this test.
    private static final String FREED_ONLY_BY_TIME = "transactions";

    private static final int REPEATS_MAX = 500;
    private static final Pattern LINE = Pattern.compile("(\\w+) +(\\w+) +(.*?)(?: ~ (.*?))?(?: => (\\w+)=(.*))?");

    /// @param expected a regular expression that the reply must contain
    /// @param variable the variable that receives the first group of `pattern`; empty for none
    private record Line(
            String kind, String protocol, String request, String expected, String variable, String pattern) {}

    private SecuredCluster cluster;
    private Wires wires;
    private final Map<String, String> variables = new HashMap<>();
    private final List<String> faults = new ArrayList<>();
    private String fullFeature = "";

    /// The values of `$n` in the requests that have filled the current feature.
    private final List<String> filled = new ArrayList<>();

    private Line lastRepeated;
    private int requests;

    @BeforeEach
    void start() throws IOException {
        cluster = new SecuredCluster("--quota-backend-bytes=160000", "--feature-quota-bytes=kubernetes=300000");
        cluster.admit("seata", "root");
        wires = new Wires(cluster);
        byte[] random = new byte[1_000];
        new Random(1).nextBytes(random);
        variables.put("pad", HexFormat.of().formatHex(random));
        variables.put("small", HexFormat.of().formatHex(random, 0, 200));
    }

    @AfterEach
    void stop() throws IOException {
        wires.close();
        cluster.close();
    }

    @Test
    void aFullFeatureRefusesOnlyItsOwnGrowthAndRecoversByItself() throws Exception {
        Map<String, List<Line>> features = features("/quota-matrix.txt");
        assertThat(cluster.store().usage().all().stream().map(KeyspaceUsage::name))
                .filteredOn(name -> !name.equals(WITHOUT_CLIENTS) && !name.equals(WITHOUT_DATA))
                .containsExactlyInAnyOrderElementsOf(features.keySet());

        for (var feature : features.entrySet()) {
            fullFeature = feature.getKey();
            filled.clear();
            wires.zooKeeper.disconnect(Client.VICTIM);
            variables.put("deadline", Long.toString(System.currentTimeMillis() + 60_000));
            for (Line line : feature.getValue()) {
                run(line);
                if (line.kind.equals("fill")) {
                    features.values().stream()
                            .filter(lines -> !lines.equals(feature.getValue()))
                            .forEach(this::addData);
                }
            }
            if (fullFeature.equals(FREED_ONLY_BY_TIME)) {
                continue;
            }
            if (Polling.isTrueWithin(Duration.ofSeconds(30), () -> shareInUse() < 0.9)) {
                addData(feature.getValue());
            } else {
                faults.add(fullFeature + " still uses " + shareInUse() + " of its quota after the deletions");
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void renewalsAndReleasesSucceedFarAboveTheQuota() throws Exception {
        Map<String, List<Line>> steps = features("/quota-lowered.txt");
        steps.get("before").forEach(line -> check(line, send(line), true));
        wires.close();
        cluster.members.stop(0);
        cluster.members
                .withFlags("--quota-backend-bytes=2", "--feature-quota-bytes=kubernetes=1")
                .restart(0);
        cluster.members.awaitServing(0);
        wires = new Wires(cluster);

        for (Line line : steps.get("after")) {
            // Repeat until versions and revisions need a longer encoding.
            for (int i = line.kind.equals("often") ? 130 : 1; i > 0 && faults.isEmpty(); i--) {
                check(line, send(line), !line.kind.equals("refused"));
            }
        }
        assertThat(faults).isEmpty();
    }

    private void addData(List<Line> lines) {
        lines.stream().filter(line -> line.kind.equals("new")).forEach(line -> check(line, send(line), true));
    }

    private void run(Line line) {
        switch (line.kind) {
            case "works" -> check(line, send(line), true);
            case "refused" -> {
                // An expiry may have freed a little space since the feature was filled.
                repeatUntilRefused(lastRepeated);
                check(line, send(line), false);
            }
            case "soon" -> {
                Polling.isTrueWithin(Duration.ofSeconds(30), () -> isExpected(line, send(line)));
                check(line, send(line), true);
            }
            case "fill", "leak" -> repeatUntilRefused(line);
            case "each" -> filled.forEach(number -> check(line, send(line, number), true));
            default -> assertThat(line.kind).isEqualTo("new");
        }
    }

    private void repeatUntilRefused(Line line) {
        lastRepeated = line;
        Wire.Reply reply = send(line);
        for (int i = 0; i < REPEATS_MAX && reply.isOk(); i++) {
            if (line.kind.equals("fill")) {
                filled.add(variables.get("n"));
            }
            reply = send(line);
        }
        check(line, reply, false);
        if (shareInUse() < 0.95 || shareInUse() > 1.2) {
            faults.add(fullFeature + " uses " + shareInUse() + " of its quota after " + line.request);
        }
    }

    private double shareInUse() {
        KeyspaceUsage usage = cluster.store().usage().all().stream()
                .filter(each -> each.name().equals(fullFeature))
                .findFirst()
                .orElseThrow();
        return (double) StorageQuota.countedBytes(usage)
                / cluster.members
                        .member(0)
                        .quota()
                        .bytesMax(usage, cluster.store().usage());
    }

    private Wire.Reply send(Line line) {
        return send(line, Integer.toString(++requests));
    }

    /// Turns an exception into a reply, so that one broken request does not hide other faults.
    private Wire.Reply send(Line line, String number) {
        variables.put("n", number);
        variables.put("revision", Long.toString(cluster.store().revision()));
        try {
            return wires.of(line.protocol, line.request).send(Wires.expand(line.request, variables), Client.VICTIM);
        } catch (Exception e) {
            return new Wire.Reply(false, e.toString());
        }
    }

    private void check(Line line, Wire.Reply reply, boolean mustSucceed) {
        Matcher captured = Pattern.compile(line.pattern).matcher(reply.text());
        if (reply.isOk() != mustSucceed || !isExpected(line, reply) || !captured.find()) {
            faults.add("in the turn of %s, `%s %s` has the reply %.330s%n"
                    .formatted(fullFeature, line.kind, line.request, reply.text()));
        } else if (!line.variable.isEmpty()) {
            variables.put(line.variable, captured.group(1));
        }
    }

    private static boolean isExpected(Line line, Wire.Reply reply) {
        return Pattern.compile(line.expected, Pattern.DOTALL)
                .matcher(reply.text())
                .find();
    }

    private static Map<String, List<Line>> features(String resource) throws IOException {
        var features = new LinkedHashMap<String, List<Line>>();
        try (var in = QuotaMatrixTest.class.getResourceAsStream(resource)) {
            for (String text : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                if (text.startsWith("[")) {
                    features.put(text.substring(1, text.length() - 1), new ArrayList<>());
                } else if (!text.isBlank() && !text.startsWith("#")) {
                    features.lastEntry().getValue().add(parse(text));
                }
            }
        }
        return features;
    }

    private static Line parse(String text) {
        Matcher parts = LINE.matcher(text);
        assertThat(parts.matches()).as(text).isTrue();
        return new Line(
                parts.group(1),
                parts.group(2),
                parts.group(3),
                Objects.requireNonNullElse(parts.group(4), ""),
                Objects.requireNonNullElse(parts.group(5), ""),
                Objects.requireNonNullElse(parts.group(6), ""));
    }
}
