package io.althing.cli.diagnostics;

import java.util.List;

/// Reports whether a member responds. The advice for a silent member depends on whether it is new,
/// or takes part in a replacement.
final class ResponseCheck {
    private static final String REPLACEMENTS = "althing_member_replacement";

    private ResponseCheck() {}

    static Finding of(MemberReport member, List<MemberReport> all) {
        var topic = Finding.about("answers", member.name());
        if (member.status().isPresent()) {
            return topic.ok("it responds at " + member.endpoint());
        }
        List<String> replacements = all.stream()
                .flatMap(each -> each.metrics().with(REPLACEMENTS, "").keySet().stream())
                .toList();
        for (String labels : replacements) {
            String old = MetricsSample.valueOf(labels, "name");
            String next = MetricsSample.valueOf(labels, "To");
            String advice = "start the new member " + next + " with an empty data directory, unless it is running,"
                    + " and wait until it has caught up; to cancel the replacement, run `ctl member remove " + next
                    + "`";
            // A member is listed under its id until its first start, and then has the old member's name.
            if (member.name().equals(next)) {
                return topic.warning("it is to replace " + old + ", and has not joined yet", advice);
            }
            if (member.name().equals(old)) {
                return topic.failed("it does not respond, and its replacement is not finished", advice);
            }
        }
        return topic.failed(
                "it does not respond: " + member.failure(),
                member.endpoint().equals(MemberReport.NO_ENDPOINT)
                        ? "start the member with an empty data directory, or run `ctl member remove " + member.name()
                                + "`"
                        : "check its log and restart it; if its disk is lost, run `ctl member replace " + member.name()
                                + "`");
    }
}
