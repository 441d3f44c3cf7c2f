package io.althing.chaos.fault;

import io.althing.chaos.cluster.MemberProcess;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/// A fault that can be injected into the cluster. Both of its actions may block for a while.
///
/// @param words describes the fault and its target
/// @param harmed the members that are not required to serve during the fault
/// @param end restores normal conditions
/// @param outcome is called before the end, and describes how the target has reacted, if at all
public record Fault(String words, List<MemberProcess> harmed, Action begin, Action end, Supplier<String> outcome) {
    public interface Action {
        void run() throws IOException;
    }

    Fault(String words, List<MemberProcess> harmed, Action begin, Action end) {
        this(words, harmed, begin, end, () -> "");
    }
}
