package io.althing.feature.messaging.simulation;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingResponse.Done;
import io.althing.feature.messaging.state.model.PreparedMessage;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.StoreView;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// Does on each member that considers itself the leader what is due, and asks senders that have not
/// decided.
final class MessagingLeaders {
    private static final long TICK_NANOS = 1_000_000_000L / 20;
    private static final int CHECKS_MAX = 5;
    private static final int CLIENT = 500;

    private final SimScheduler scheduler;
    private final MessagingMembers members;
    private final Producers producers;
    private final RandomGenerator random;
    private final SortedMap<Long, Leader> leaders = new TreeMap<>();

    /// The share of questions without an answer.
    double lostAnswers;

    MessagingLeaders(SimScheduler simScheduler, MessagingMembers members, Producers producers) {
        this.scheduler = simScheduler;
        this.members = members;
        this.producers = producers;
        this.random = simScheduler.randomness().of("check-backs", 0);
    }

    void run() {
        members.leaders()
                .forEach((id, state) -> leaders.computeIfAbsent(id, Leader::new).run(state));
        scheduler.after(TICK_NANOS, this::run);
    }

    private final class Leader {
        private final long member;
        private boolean isRunningDue;

        Leader(long member) {
            this.member = member;
        }

        void run(StoreView state) {
            var reader = new MessagingReader(state.keys(MessagingModule.NUMBER));
            long nowMillis = members.nowMillis(member);
            if (!isRunningDue && reader.nextDueMillis() <= nowMillis) {
                isRunningDue = true;
                members.write(CLIENT, member, new MessagingOperation.RunDue(), _ -> isRunningDue = false);
            }
            reader.prepared().dueChecks(nowMillis, CHECKS_MAX).forEach(this::check);
        }

        private void check(PreparedMessage prepared) {
            var take = new MessagingOperation.TakeCheck(prepared.id(), prepared.checks());
            members.write(CLIENT, member, take, response -> {
                var decision = producers.decision(prepared.id());
                if (response instanceof Done && decision != null && random.nextDouble() >= lostAnswers) {
                    members.write(
                            CLIENT,
                            member,
                            new MessagingOperation.EndPrepared(prepared.id(), decision),
                            ended -> Producers.checkDecided(prepared.id(), ended));
                }
            });
        }
    }
}
