package io.althing.cli.diagnostics;

import io.althing.cli.terminal.DurationText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;

/// The checks of `doctor` for the applications that use the cluster, such as failing service
/// instances and lagging consumers. Metrics that name a service, a topic, a group or a user require
/// a permission. Without that permission, there are no findings about them.
final class WorkloadCheck {
    /// The maximum number of findings per check. The worst ones are kept.
    private static final int FINDINGS_MAX = 10;

    private static final Duration WAIT_WARNING = Duration.ofMinutes(5);
    private static final double QUOTA_WARNING = 0.9;
    private static final double COPY_AGE_WARNING_SECONDS = 120;

    /// The follower of a migration reports every second.
    private static final double FOLLOWER_SILENCE_SECONDS = 10;

    private final List<MemberReport> members;
    private final List<Finding> findings = new ArrayList<>();

    private WorkloadCheck(List<MemberReport> members) {
        this.members = members;
    }

    /// Returns a finding for each problem. Checks that pass produce no finding, except that
    /// each live migration has one.
    static List<Finding> of(List<MemberReport> members, Instant now) {
        var check = new WorkloadCheck(members);
        check.services();
        check.messages(now);
        check.others();
        check.migrations();
        return check.findings;
    }

    private void services() {
        report(
                merged("althing_service_failing_instances", "service", Math::max),
                0,
                (service, count) -> Finding.about("instances", service)
                        .warning(
                                "instances of this service that fail a health check: " + count.longValue(),
                                "`ctl services show SERVICE` shows the checks and their output"));
        report(
                merged("althing_datacenter_age_seconds", "datacenter", Math::max),
                COPY_AGE_WARNING_SECONDS,
                (name, age) -> Finding.about("datacenter", name)
                        .warning(
                                "the local copy of its services is out of date: it is " + time(age) + " old",
                                "check that the members of that data centre are running, and that this"
                                        + " cluster's leader can reach them"));
    }

    private void migrations() {
        // A member that is behind has old reports, so the youngest report counts.
        var ages = merged("althing_migration_report_age_seconds", "name", Math::min);
        var stops = merged("althing_migration_stopped", "name", Math::max);
        var strays = merged("althing_migration_stray_writes", "name", Math::max);
        ages.forEach((name, age) -> {
            var topic = Finding.about("migration", name);
            if (stops.getOrDefault(name, 0.0) > 0) {
                findings.add(topic.failed(
                        "this migration has stopped, because one side is empty, older or another system",
                        "`ctl migrate status` shows your choices"));
            } else if (age > FOLLOWER_SILENCE_SECONDS) {
                findings.add(topic.warning(
                        "the follower of this migration has not reported for " + time(age),
                        "start `ctl migrate follow` again, or give the migration up"
                                + " with `ctl migrate finish --force`"));
            } else if (strays.getOrDefault(name, 0.0) > 0) {
                findings.add(topic.warning(
                        "clients have written to the source of this migration after the switch",
                        "`ctl migrate status` names their writes"));
            } else {
                findings.add(topic.ok("the follower of this migration is running"));
            }
        });
    }

    private void messages(Instant now) {
        report(
                merged("althing_group_dead_letters", "group", Math::max),
                0,
                (group, count) -> Finding.about("dead-letters", group)
                        .warning(
                                "messages that its consumers could not process: " + count.longValue(),
                                "read them with `ctl topic read GROUP.dead-letters`, fix the consumer, then"
                                        + " `ctl group replay GROUP TOPIC`"));
        var waits = merged("althing_group_oldest_message_timestamp_seconds", "group", Math::min);
        waits.replaceAll((_, stored) -> now.getEpochSecond() - stored);
        report(
                waits,
                (double) WAIT_WARNING.toSeconds(),
                (group, seconds) -> Finding.about("consumer-lag", group)
                        .warning(
                                "its consumers are behind: the oldest message has waited for " + time(seconds),
                                "check that the consumers are running, or start more of them; `ctl group list`"
                                        + " shows how many messages are waiting"));
        report(
                merged("althing_topic_quota_used", "topic", Math::max),
                QUOTA_WARNING,
                (topic, share) -> Finding.about("topic-quota", topic)
                        .warning(
                                "the topic is nearly full: it uses " + Math.round(100 * share) + " % of its quota",
                                "raise the quota with `ctl topic quota`, or shorten the retention with `ctl"
                                        + " topic retention`; a full topic rejects new messages"));
    }

    private void others() {
        report(
                merged("althing_transactions_stuck_branches", "", Math::max),
                0,
                (_, count) -> Finding.about("transactions", "cluster")
                        .warning(
                                "branches of transactions that are stuck, because the calls to their participants"
                                        + " keep failing: " + count.longValue(),
                                "`ctl tx list --stuck` shows them; repair the participant, or finish the branch with"
                                        + " `ctl tx resolve`"));
        report(
                merged("althing_user_slowed_recently", "user", Math::max),
                0,
                (user, count) -> Finding.about("limits", user)
                        .warning(
                                "requests of this user that a limit has recently delayed or refused: "
                                        + count.longValue(),
                                "`ctl limit usage` shows which limit; slow the client down, or raise the limit"
                                        + " with `ctl limit set`"));
    }

    /// Groups the samples of a metric by a label, and merges the values of all members.
    private Map<String, Double> merged(String metric, String label, BinaryOperator<Double> merge) {
        Map<String, Double> values = new TreeMap<>();
        members.forEach(member -> member.metrics()
                .with(metric, "")
                .forEach((labels, value) -> values.merge(MetricsSample.valueOf(labels, label), value, merge)));
        return values;
    }

    /// Adds a finding for each of the highest values that exceed the threshold.
    private void report(Map<String, Double> values, double threshold, BiFunction<String, Double, Finding> finding) {
        values.entrySet().stream()
                .filter(each -> each.getValue() > threshold)
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(FINDINGS_MAX)
                .forEach(each -> findings.add(finding.apply(each.getKey(), each.getValue())));
    }

    private static String time(double seconds) {
        return DurationText.of(Duration.ofSeconds(Math.round(seconds)));
    }
}
