package io.althing.server.bootstrap;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.DiskFile;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.Member;
import io.althing.node.condition.DiskState;
import io.althing.node.maintenance.MemberVolumes;
import io.althing.server.config.ServerConfig;
import io.althing.store.engine.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Finds out whether a member that has withdrawn because of its disk may start again.
public final class DiskProbe {
    private static final int PROBE_BYTES = 1 << 20;
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /// The result of a check.
    ///
    /// @param cause the error of the disk, or an empty string if there was none
    public record Result(DiskState state, String cause) {}

    private final ServerConfig config;
    private final Disk disk = new LocalDisk();

    public DiskProbe(ServerConfig config) {
        this.config = config;
    }

    /// Checks the disks. The member may start if the state is [DiskState#OK]. With little free
    /// space, it may start only if the other voters need it for a majority.
    ///
    /// @param members the members of the cluster if this member withdrew because they had more
    ///     space; otherwise empty
    public Result check(List<Member.MemberView> members) {
        if (!hasIdentity()) {
            // Without this check, the member would begin a new life in the empty mount point.
            return new Result(
                    DiskState.FAILED, config.storage().directory() + " has no identity file; is its disk mounted?");
        }
        boolean isFull = isFull();
        if (isFull && respondsAMajority(members)) {
            return new Result(DiskState.FULL, "");
        }
        try {
            writeProbe(config.storage().directory());
            writeProbe(config.storage().journalDirectory());
            return new Result(DiskState.OK, "");
        } catch (IOException e) {
            return new Result(
                    isFull ? DiskState.FULL : DiskState.FAILED, "a test write failed: " + FileErrors.explain(e));
        }
    }

    /// Returns whether the data directory belongs to a member that has run before.
    public boolean hasIdentity() {
        return Files.exists(config.storage().directory().resolve("identity"))
                && Files.exists(config.storage().journalDirectory());
    }

    /// Returns whether a disk is known to have too little free space.
    public boolean isFull() {
        return !volumes().space().stream().allMatch(each -> each.budget().allowsReturn(each.freeBytes()));
    }

    private MemberVolumes volumes() {
        return new MemberVolumes(
                disk, config.storage().directory(), config.storage().journalDirectory());
    }

    private boolean respondsAMajority(List<Member.MemberView> members) {
        List<Member.MemberView> voters =
                members.stream().filter(member -> !member.isLearner()).toList();
        try (InitialPeers peers = InitialPeers.of(config)) {
            // This member is among the voters, and does not respond.
            return voters.stream()
                            .filter(voter -> peers.responds(voter.peerUrls(), PEER_TIMEOUT))
                            .count()
                    > voters.size() / 2;
        } catch (IOException _) {
            return false;
        }
    }

    private void writeProbe(Path directory) throws IOException {
        Path path = directory.resolve("probe.new");
        Files.deleteIfExists(path);
        volumes().freeUp(path, PROBE_BYTES);
        try (DiskFile file = disk.open(path, Disk.Open.CREATE)) {
            file.zero(0, PROBE_BYTES);
            file.sync();
        } finally {
            Files.deleteIfExists(path);
        }
    }
}
