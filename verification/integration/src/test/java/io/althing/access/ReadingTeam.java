package io.althing.access;

import static io.althing.access.ComparedText.excerpt;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Checks that the writes of the victim change no byte of what the team `shop` reads.
///
/// A comparison of two clusters must ignore all revisions, ids and times: see [ComparedText]. But a
/// revision can reveal that a name exists or has changed. Here, `shop` reads from one cluster before
/// and after the victim's writes, with its own names and with the victim's. So these values count too.
final class ReadingTeam {
    private static final Client SHOP = Client.SHOP_ADMIN;

    private static final Pattern READ = Pattern.compile("\\w+ GET /(?!.*(watch=|notifications/))|etcd KV/Range "
            + "|native \\w+/(Get|List|Read|Describe|Browse|History)|zookeeper (GET_|EXISTS|MULTI_READ)"
            + "|nacos \\w+(Query|List)Request|rocketmq MessagingService/(Query|Get)|dns "
            + "|rocketmq classic (ROUTE|\\w*PULL|FIND_|VIEW_|READ_|FIRST_|LAST_|OFFSET_|TOPIC|ONE_|GROUP)"
            + "|redis (H?M?GET|EXISTS|TYPE|KEYS|[HSZ]?SCAN|DBSIZE|[LZ]RANGE|SMEMBERS|ALTHING.REVISION)");

    /// These reads return only totals, besides those that [ComparedText] knows.
    private static final Pattern TOTALS = Pattern.compile("Members/Readiness|GET /v1/agent/self");

    /// Times, rates and random ids of queries. The first group of each pattern is kept.
    private static final List<Pattern> VARYING = Stream.of(
                    "(?i)\\b(date)=\\[[^\\]]*",
                    "(lastRefTime\":|(?:time|since)Millis\":\"|, id: |hostmaster\\S+ )\\d+",
                    // The age in a table of Kubernetes' objects.
                    "(,\")(\\d+[ms])+(?=\")",
                    // The age of an instance is 0, and so is left out, until the member has sampled its revision.
                    "(),\"ageMillis\":\"\\d+\"",
                    "(per-second\"),\"used\":\"\\d+\"",
                    // Each entry of a ZIP file has the time of the export, in its header and in the directory.
                    "(?s)(PK\\x03\\x04.{6}|PK\\x01\\x02.{8}).{4}",
                    // The number of scheduled messages is a total of the cluster.
                    "(),\"scheduledMessages\":[^,}]+",
                    // The last zxid is a total of the tree. Each response of ZooKeeper has it in its header.
                    "^(\\{\"zxid\":\")\\d+",
                    "(?s)^(error -?\\d+ .{4}).{8}")
            .map(Pattern::compile)
            .toList();

    private static final Pattern REVISION = Pattern.compile("(\"(?:revision|snapshot)\":)\"(\\d+)\"");

    private record Read(String protocol, String request) {}

    private final TeamRun run;
    private final Wires wires;
    private final Victim victim;

    ReadingTeam(TeamRun run, Wires wires, Victim victim) {
        this.run = run;
        this.wires = wires;
        this.victim = victim;
    }

    /// Both teams run the script. The victim stays behind, and catches up after each series of reads.
    void run(List<TeamRequest> script) {
        var behind = new ArrayList<TeamRequest>();
        var reads = new ArrayList<Read>();
        for (TeamRequest line : script) {
            boolean isRead =
                    READ.matcher(line.protocol() + " " + line.template()).lookingAt();
            if (!isRead && !reads.isEmpty()) {
                compare(reads, behind);
                reads.clear();
                behind.clear();
            }
            if (line.protocol().equals("restore") || line.kind().equals("only")) {
                continue;
            }
            run.sendOwn("", line, SHOP, "shop");
            // A request of root without a name of its own would concern the data of shop too.
            if (!victim.isRoot() || line.hasSlots() || line.variable() != null) {
                behind.add(line);
            }
            if (isRead
                    && !ComparedText.isTotal(line.template())
                    && !TOTALS.matcher(line.template()).lookingAt()) {
                Stream.of("shop", victim.word)
                        .forEach(team -> reads.add(new Read(line.protocol(), run.expand(line.of(team)))));
            }
        }
        compare(reads, behind);
    }

    private void compare(List<Read> reads, List<TeamRequest> linesOfVictim) {
        Map<Read, String> before = sendAll(reads);
        linesOfVictim.forEach(line -> run.sendOwn("", line, victim.client, victim.word));
        sendAll(reads).forEach((read, actual) -> {
            String expected = before.get(read);
            int at = Arrays.mismatch(expected.toCharArray(), actual.toCharArray());
            if (at >= 0) {
                run.faults.add("the victim changes the response to %s\n    before: %s\n    after:  %s"
                        .formatted(read.request, excerpt(expected, at), excerpt(actual, at)));
            }
        });
    }

    /// The current revision is a total of the cluster, so it may change. An unrelated write comes
    /// first, so that the current revision differs from that of each of the victim's writes.
    private Map<Read, String> sendAll(List<Read> reads) {
        String written = run.send(wires, "etcd", run.expand("KV/Put {key:<unrelated>}"), Client.VICTIM)
                .text();
        long current = Long.parseLong(
                REVISION.matcher(written).results().findFirst().orElseThrow().group(2));
        Map<Read, String> responses = new LinkedHashMap<>();
        for (Read read : reads) {
            String text = run.send(wires, read.protocol, read.request, SHOP).text();
            for (Pattern each : VARYING) {
                text = each.matcher(text).replaceAll("$1");
            }
            responses.put(
                    read,
                    REVISION.matcher(text).replaceAll(each -> Long.parseLong(each.group(2)) >= current ? "$1" : "$0"));
        }
        return responses;
    }
}
