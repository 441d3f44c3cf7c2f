package io.althing.server.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.diagnostics.ClusterDiagnosis;
import io.althing.cli.diagnostics.Finding;
import io.althing.cli.diagnostics.MemberReport;
import io.althing.cli.diagnostics.MetricsSample;
import io.althing.cli.diagnostics.chinese.ChineseFindings;
import io.althing.client.admin.MemberStatus;
import io.althing.format.json.JsonRecords;
import io.althing.format.json.JsonTrees;
import io.althing.node.transport.MemberInfoRequest.Topic;
import io.althing.server.telemetry.MetricsAccess;
import io.althing.server.telemetry.MetricsAccess.Audience;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// Serves `/ui/attention` for the console: runs the checks of `ctl doctor` on the status and
/// metrics that this member collects from all members. The methods block, so call them on virtual
/// threads.
final class ClusterAttention {
    private static final Duration FRESH = Duration.ofSeconds(2);

    private final ClusterOverview overview;
    private final InstantSource clock;
    private final MetricsAccess access;
    private final SharedResult<Map<Long, String>> metrics;
    private final SharedResult<String> complete = new SharedResult<>(FRESH, () -> diagnose(Audience.Common.COMPLETE));
    private final SharedResult<String> withoutNames = new SharedResult<>(FRESH, () -> diagnose(Audience.Common.PUBLIC));

    ClusterAttention(ClusterOverview overview, MetricsAccess access, InstantSource clock) {
        this.overview = overview;
        this.access = access;
        this.clock = clock;
        this.metrics = new SharedResult<>(FRESH, () -> overview.fromAll(Topic.METRICS));
    }

    /// Returns the findings for an audience as JSON. The members are asked at most once in two
    /// seconds for each of the common audiences, and once for all teams together.
    String findings(Audience audience) {
        if (audience instanceof Audience.OfTeam) {
            return diagnose(audience, metrics.get());
        }
        return (audience == Audience.Common.COMPLETE ? complete : withoutNames).get();
    }

    private String diagnose(Audience audience) {
        return diagnose(audience, overview.fromAll(Topic.METRICS));
    }

    private String diagnose(Audience audience, Map<Long, String> pages) {
        UnaryOperator<String> visiblePart = access.filterFor(audience);
        List<ObjectNode> members = JsonTrees.asArray(overview.picture().get("members"))
                .valueStream()
                .map(JsonTrees::asObject)
                .toList();
        List<MemberReport> reports = members.stream()
                .map(each ->
                        report(each, MetricsSample.read(visiblePart.apply(pages.getOrDefault(id(each, "id"), "")))))
                .toList();
        int voters = (int) members.stream()
                .filter(each -> !each.get("isLearner").asBoolean())
                .count();
        List<Finding> findings =
                new ClusterDiagnosis(reports, Optional.of(overview.isAuthOn()), voters, clock.instant()).findings();
        return JsonRecords.write(Map.of(
                "findings",
                findings.stream().map(ClusterAttention::inBothLanguages).toList()));
    }

    private static ObjectNode inBothLanguages(Finding finding) {
        ObjectNode json = JsonRecords.tree(finding);
        // The console only counts the checks that have passed.
        boolean isShown = finding.grade() != Finding.Grade.OK;
        json.put("chineseText", isShown ? ChineseFindings.translate(finding.text()) : "");
        json.put("chineseAdvice", isShown ? ChineseFindings.translate(finding.advice()) : "");
        return json;
    }

    private static MemberReport report(ObjectNode member, MetricsSample metrics) {
        String given = member.get("name").asText();
        String name = given.isEmpty() ? member.get("id").asText() : given;
        String endpoint = JsonTrees.asArray(member.get("clientUrls"))
                .valueStream()
                .map(JsonNode::asText)
                .findFirst()
                .orElse(MemberReport.NO_ENDPOINT);
        if (!(member.get("status") instanceof ObjectNode status)) {
            return MemberReport.unreachable(
                    name, endpoint, member.has("error") ? member.get("error").asText() : "no response");
        }

        double tookMillis = member.get("answerMicros").asLong() / 1e3;
        double askedMillis = member.get("answeredMillis").asLong() - tookMillis / 2;
        return new MemberReport(
                name,
                endpoint,
                Optional.of(status(status, metrics)),
                "",
                metrics,
                true,
                status.get("nowMillis").asLong() - askedMillis,
                tookMillis + 2);
    }

    private static MemberStatus status(ObjectNode status, MetricsSample metrics) {
        return new MemberStatus(
                0,
                id(status, "id"),
                metrics.label("etcd_server_version", "server_version"),
                status.get("isLearner").asBoolean(),
                id(status, "leader"),
                status.get("revision").asLong(),
                status.get("term").asLong(),
                status.get("commitIndex").asLong(),
                status.get("appliedIndex").asLong(),
                status.get("fileBytes").asLong(),
                (long) metrics.sum("etcd_mvcc_db_total_size_in_use_in_bytes"),
                (long) Math.max(0, metrics.sum("etcd_server_quota_backend_bytes")),
                JsonTrees.asArray(status.get("alarms"))
                        .valueStream()
                        .map(each -> "alarm:" + each.get("kind").asText())
                        .toList());
    }

    /// Parses the hexadecimal member id in a JSON field. Returns 0 if the field is an empty string.
    private static long id(ObjectNode object, String field) {
        return Long.parseUnsignedLong("0" + object.get(field).asText(), 16);
    }
}
