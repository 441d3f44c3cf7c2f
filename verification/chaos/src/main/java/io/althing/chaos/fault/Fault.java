package io.althing.chaos.fault;

import java.io.IOException;
import java.util.Set;

/// A fault with a begin and an end. Both may take a while; the end restores normal conditions.
public sealed interface Fault
        permits Crash,
                Pause,
                NetworkFault,
                FullDisk,
                SyncFailure,
                PowerLoss,
                ClockJump,
                OrderlyRestart,
                LeadershipTransferFault,
                MemberReplacement {
    /// Describes the fault and its target.
    String words();

    /// The members that need not serve during the fault.
    Set<Integer> harmed();

    void begin() throws IOException;

    void end() throws IOException;

    /// The outcome after the end; empty if there is nothing to add.
    default String outcome() {
        return "";
    }
}
