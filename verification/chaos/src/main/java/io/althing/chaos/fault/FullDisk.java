package io.althing.chaos.fault;

import io.althing.chaos.cluster.LoopDeviceDisk;
import io.althing.chaos.cluster.MemberProcess;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/// A fault that fills a member's disk. The member may withdraw, but it must not exit, and it must
/// return by itself after the space has been freed.
final class FullDisk implements Fault {
    private static final Duration RETURN_MAX = Duration.ofSeconds(90);

    private final MemberProcess victim;
    private final LoopDeviceDisk disk;
    private boolean hasWithdrawn;

    FullDisk(MemberProcess victim, LoopDeviceDisk disk) {
        this.victim = victim;
        this.disk = disk;
    }

    @Override
    public String words() {
        return "fill the disk of " + victim.name();
    }

    @Override
    public Set<Integer> harmed() {
        return Set.of(victim.number);
    }

    @Override
    public void begin() throws IOException {
        disk.fill();
    }

    @Override
    public void end() throws IOException {
        hasWithdrawn = victim.client.raftView().isEmpty();
        disk.freeSpace();
        boolean hasReturned = Polling.isTrueWithin(RETURN_MAX, () -> {
            victim.client.reconnect();
            return victim.client.metric("etcd_server_has_leader") >= 0;
        });
        if (!hasReturned) {
            throw new IOException(victim.name() + " has not returned after its disk was full:\n" + victim.logTail(20));
        }
    }

    @Override
    public String outcome() {
        return hasWithdrawn ? "it withdrew, and returned by itself" : "it continued";
    }
}
