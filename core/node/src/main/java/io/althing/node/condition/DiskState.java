package io.althing.node.condition;

import java.util.Locale;

/// Says whether a member's disk lets it do its work. In every state except [#OK], the member is
/// *sick*: it leaves the leadership and the clients to the other members, and returns by itself.
/// The log, `/readyz` and the metrics all report this state.
public enum DiskState {
    OK("", ""),

    /// Less than the reserve is free, and a majority of the voters has space.
    NEARLY_FULL("this member's disk is nearly full", "free space on the disk, or enlarge it"),

    /// Writes take seconds, and the disks of a majority of the voters are much faster.
    SLOW("this member's disk is much slower than the other members' disks", "check the disk and what else uses it"),

    /// The reserve is almost used up, or a write has failed for lack of space.
    FULL("this member's disk is full", "free space on the disk, or enlarge it"),

    /// The disk is [#SLOW], and one write has not completed for ten election timeouts.
    HUNG("this member's disk does not respond", "check the disk and its connection"),

    /// A read or write has failed.
    FAILED("this member's disk has failed", "check the disk, the file system and the kernel's log");

    private static final System.Logger LOG = System.getLogger(DiskState.class.getName());

    private final String problem;
    private final String remedy;

    DiskState(String problem, String remedy) {
        this.problem = problem;
        this.remedy = remedy;
    }

    /// Returns the name of this state in the log and in the metrics.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Returns why the member is not ready, or an empty string for [#OK].
    public String whyNotReady() {
        return this == OK ? "" : problem + ": see event=disk_sick";
    }

    /// Returns whether the member cannot follow the log in this state. It must then *withdraw*:
    /// close its files and connections, and start again when the disk works.
    public boolean mustWithdraw() {
        return switch (this) {
            case OK, NEARLY_FULL, SLOW -> false;
            case FULL, HUNG, FAILED -> true;
        };
    }

    /// Logs that the member has entered this state.
    ///
    /// @param cause the error of the disk, or an empty string if there was none
    public void log(String cause) {
        if (this == OK) {
            LOG.log(System.Logger.Level.INFO, "event=disk_healthy note=\"this member no longer steps aside\"");
            return;
        }
        LOG.log(
                mustWithdraw() ? System.Logger.Level.ERROR : System.Logger.Level.WARNING,
                "event=disk_sick state=" + label()
                        + (cause.isEmpty() ? "" : " cause=\"" + cause.replace('"', '\'') + "\"")
                        + " note=\"" + problem + ", so the member "
                        + (mustWithdraw() ? "serves no clients" : "avoids the leadership and is not ready")
                        + "; " + remedy + "; the member then returns by itself\"");
    }
}
