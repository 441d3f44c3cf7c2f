package io.althing.chaos.fault;

import io.althing.chaos.cluster.LoopDeviceDisk;
import io.althing.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/// A fault that fills a member's disk. The member may keep running or stop. If it stops, it is
/// restarted after the space has been freed.
final class FullDisk implements Fault {
    private static final Duration ON_ITS_WAY_OUT = Duration.ofSeconds(2);

    private final MemberProcess victim;
    private final LoopDeviceDisk disk;
    private boolean hasStopped;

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
        disk.freeSpace();
        // A member that noticed the full disk may be stopping right now, so wait for it. A member that needed no
        // space keeps running.
        hasStopped = victim.exitsWithin(ON_ITS_WAY_OUT);
        victim.start();
    }

    @Override
    public String outcome() {
        return hasStopped ? "it stopped by itself" : "it continued";
    }
}
