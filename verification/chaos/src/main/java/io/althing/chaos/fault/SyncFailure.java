package io.althing.chaos.fault;

import io.althing.chaos.cluster.LoopDeviceDisk;
import io.althing.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.util.Set;

/// Writes to a member's disk succeed and syncs fail. The page cache then differs from the disk, so
/// the member must withdraw.
final class SyncFailure implements Fault {
    private final MemberProcess victim;
    private final LoopDeviceDisk disk;
    private boolean hasWithdrawn;

    SyncFailure(MemberProcess victim, LoopDeviceDisk disk) {
        this.victim = victim;
        this.disk = disk;
    }

    @Override
    public String words() {
        return "fail syncs of " + victim.name();
    }

    @Override
    public Set<Integer> harmed() {
        return Set.of(victim.number);
    }

    @Override
    public void begin() throws IOException {
        disk.failSyncs();
    }

    @Override
    public void end() throws IOException {
        hasWithdrawn = victim.client.raftView().isEmpty();
        // Kill the process, because the file system can only be repaired by mounting it again.
        victim.kill();
        disk.restoreSyncs();
        disk.remount();
        victim.start();
    }

    @Override
    public String outcome() {
        return hasWithdrawn ? "it withdrew" : "it continued";
    }
}
