package io.althing.cli.diagnostics;

import io.althing.cli.terminal.ByteSize;
import io.althing.client.admin.MemberStatus;
import java.util.ArrayList;
import java.util.List;

/// Compares the free space on a member's disks with what the member may still write.
final class DiskSpaceCheck {
    private static final String CHECK = "disk-space";

    /// The free space that the journal's disk should have. The journal keeps up to 1.5 GiB for
    /// lagging members and for backups.
    private static final long JOURNAL_BYTES = 2_000_000_000;

    /// The free space that even a small store should have for its growth.
    private static final long GROWTH_BYTES = 2L << 30;

    private DiskSpaceCheck() {}

    /// Returns one finding for each disk; none if the member does not report its free space.
    static List<Finding> of(MemberReport memberReport, MemberStatus status) {
        List<Finding> all = new ArrayList<>();
        memberReport.metrics().with("althing_disk_free_bytes", "").forEach((labels, free) -> {
            all.add(
                    labels.contains("\"journal\"")
                            ? journal(memberReport.name(), free.longValue())
                            : data(memberReport.name(), status, free.longValue()));
        });
        return all;
    }

    private static Finding data(String member, MemberStatus status, long free) {
        // The space that the data needs to grow to the quota.
        long wanted = Math.max(status.quotaBytes() - status.dbBytes(), 0);
        long old = status.dbBytes() - status.dbBytesInUse();
        String text = ByteSize.of(free) + " are free";
        if (old > free) {
            return Finding.warning(
                    CHECK,
                    member,
                    "the disk is filling up: " + text + ", and old versions take " + ByteSize.of(old),
                    "delete old versions with `ctl compact REVISION`, and start the members with"
                            + " --auto-compaction-retention 1h; writes are refused when the disk is nearly full");
        }
        // The default quota is a share of the whole disk, which other programs may use too. That is no reason for a
        // warning while the free space lets the data double.
        return free < Math.min(wanted, Math.max(status.dbBytes(), GROWTH_BYTES))
                ? Finding.warning(
                        CHECK,
                        member,
                        "the disk may fill up: only " + text + ", but the quota allows " + ByteSize.of(wanted)
                                + " more data",
                        "free disk space, or lower --quota-backend-bytes; writes are refused when the"
                                + " disk is nearly full")
                : Finding.ok(CHECK, member, text);
    }

    private static Finding journal(String member, long free) {
        String text = ByteSize.of(free) + " are free on the disk of the journal (--wal-dir)";
        return free < JOURNAL_BYTES
                ? Finding.warning(
                        CHECK,
                        member,
                        "only " + text + ", and it should have " + ByteSize.of(JOURNAL_BYTES) + " free",
                        "free space on that disk, or enlarge it; writes are refused when it is nearly" + " full")
                : Finding.ok(CHECK, member, text);
    }
}
