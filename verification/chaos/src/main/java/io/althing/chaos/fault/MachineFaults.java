package io.althing.chaos.fault;

import io.althing.chaos.cluster.MemberProcess;
import io.althing.chaos.cluster.WallClocks;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The faults of processes, disks and clocks.
final class MachineFaults {
    private static final Duration RETURN_MAX = Duration.ofSeconds(90);

    private interface MemberAction {
        void on(MemberProcess victim) throws IOException;
    }

    private MachineFaults() {}

    private static Fault.Action each(List<MemberProcess> victims, MemberAction action) {
        return () -> {
            for (MemberProcess victim : victims) {
                action.on(victim);
            }
        };
    }

    private static String names(List<MemberProcess> victims) {
        return victims.stream().map(MemberProcess::name).collect(Collectors.joining(", "));
    }

    /// Kills members with SIGKILL, and later restarts them with the data on their disks.
    static Fault crash(List<MemberProcess> victims) {
        return new Fault(
                "kill " + names(victims),
                victims,
                each(victims, MemberProcess::kill),
                each(victims, MemberProcess::start));
    }

    /// Freezes a process with SIGSTOP, and resumes it with SIGCONT. The process gets no warning.
    static Fault pause(MemberProcess victim) {
        return new Fault("pause " + victim.name(), List.of(victim), victim::pause, victim::resume);
    }

    /// Members lose the data that they have not synced, and their processes are killed.
    static Fault powerLoss(List<MemberProcess> victims) {
        Fault.Action begin = each(victims, victim -> {
            victim.disk().losePower();
            victim.kill();
        });
        return new Fault("cut the power of " + names(victims), victims, begin, each(victims, MachineFaults::repair));
    }

    /// Writes succeed and syncs fail. The page cache then differs from the disk, so the member must
    /// withdraw.
    static Fault syncFailure(MemberProcess victim) {
        return new Fault(
                "fail syncs of " + victim.name(),
                List.of(victim),
                victim.disk()::failSyncs,
                () -> repair(victim),
                () -> victim.client.raftView().isEmpty() ? "it withdrew" : "it continued");
    }

    /// Kills the process, because the file system can only be repaired by mounting it again.
    private static void repair(MemberProcess victim) throws IOException {
        victim.kill();
        victim.disk().restoreSyncs();
        victim.disk().remount();
        victim.start();
    }

    /// The member may withdraw, but it must not exit, and it must return by itself after the space
    /// has been freed.
    static Fault fullDisk(MemberProcess victim) {
        Fault.Action end = () -> {
            victim.disk().freeSpace();
            boolean hasReturned = Polling.isTrueWithin(RETURN_MAX, () -> {
                victim.client.reconnect();
                return victim.client.metric("etcd_server_has_leader") >= 0;
            });
            if (!hasReturned) {
                throw new IOException(
                        victim.name() + " has not returned after its disk was full:\n" + victim.logTail(20));
            }
        };
        return new Fault(
                "fill the disk of " + victim.name(),
                List.of(victim),
                victim.disk()::fill,
                end,
                () -> victim.client.raftView().isEmpty() ? "it withdrew, and returned by itself" : "it continued");
    }

    /// Shifts wall clocks, and later resets them. The cluster must not be affected.
    static Fault clockJump(String whose, List<MemberProcess> victims, WallClocks clocks, long seconds) {
        double days = Math.abs(seconds) / (double) Duration.ofDays(1).toSeconds();
        return new Fault(
                String.format(
                        Locale.ROOT,
                        "set the clock of %s %s by %.1f days",
                        whose,
                        seconds < 0 ? "back" : "ahead",
                        days),
                List.of(),
                each(victims, victim -> clocks.shift(victim.number, seconds)),
                each(victims, victim -> clocks.shift(victim.number, 0)));
    }
}
