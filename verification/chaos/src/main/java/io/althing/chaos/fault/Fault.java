package io.althing.chaos.fault;

import java.io.IOException;
import java.util.Set;

/// A fault that can be injected into the cluster. [#begin] injects it, and [#end] restores normal
/// conditions. Both methods may block for a while.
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

    /// Returns the indexes of the members that are not required to serve during the fault.
    Set<Integer> harmed();

    void begin() throws IOException;

    void end() throws IOException;

    /// Describes how the target reacted, once the fault has ended. Returns an empty string if there
    /// is nothing to report.
    default String outcome() {
        return "";
    }
}
