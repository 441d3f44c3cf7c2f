package io.althing.platform.history;

import io.althing.node.Member;
import io.althing.platform.controller.ControllerContext;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.Command;

/// Adds a record to the audit log when this member has taken over from another leader, so that the
/// list of recent changes can show elections. A list in a member's memory would miss many of them,
/// because a restart both causes an election and clears that list. Run it once a second.
public final class LeaderRecorder implements Runnable {
    static final String ACTION = "leader.elected";

    private final Member member;

    /// The number of leaders that this member had seen at its last record. The first is no change.
    private long recordedLeaders = 1;

    public LeaderRecorder(Member member) {
        this.member = member;
    }

    @Override
    public void run() {
        long leaders = member.metrics().leaderChanges.sum();
        Member.MemberStatus status = member.status();
        if (leaders > recordedLeaders && status.leaderId() == status.memberId() && member.isPrimary()) {
            recordedLeaders = leaders;
            var origin = new RequestOrigin(member.majorityClock().millis(), status.memberId(), "");
            var record = new Command.RecordAudit(new AuditAction(ACTION, status.name(), "term " + status.term()));
            member.write(record.onBehalfOf(ControllerContext.MEMBER.withOrigin(origin)), _ -> {});
        }
    }
}
