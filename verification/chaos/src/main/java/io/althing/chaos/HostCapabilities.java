package io.althing.chaos;

import io.althing.chaos.cluster.LoopDeviceDisk;
import io.althing.chaos.cluster.WallClocks;
import io.althing.chaos.fault.FaultKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Determines which of the selected kinds of faults this machine can inject. For example, disk
/// faults need root, and clock jumps need libfaketime.
final class HostCapabilities {
    final boolean hasDisks;
    final WallClocks clocks;

    /// Selected kinds that this machine supports.
    final List<FaultKind> kinds = new ArrayList<>();

    /// One message for each selected kind that is skipped, which names the missing requirement.
    final List<String> missing = new ArrayList<>();

    HostCapabilities(Path root, List<FaultKind> selected) throws IOException {
        String diskLack = needs(selected, FaultKind.Needs.DISK) ? LoopDeviceDisk.unavailableReason(root) : "";
        String clockLack = needs(selected, FaultKind.Needs.CLOCK) ? WallClocks.unavailableReason() : "";
        this.hasDisks = needs(selected, FaultKind.Needs.DISK) && diskLack.isEmpty();
        boolean hasClocks = needs(selected, FaultKind.Needs.CLOCK) && clockLack.isEmpty();
        this.clocks = hasClocks ? WallClocks.shiftable(root) : WallClocks.ofMachine(root);
        for (FaultKind kind : selected) {
            String lack = switch (kind.needs()) {
                case NOTHING -> "";
                case DISK -> diskLack;
                case CLOCK -> clockLack;
            };
            if (lack.isEmpty()) {
                kinds.add(kind);
            } else {
                missing.add(kind.label() + " is skipped: " + lack);
            }
        }
    }

    private static boolean needs(List<FaultKind> selected, FaultKind.Needs needs) {
        return selected.stream().anyMatch(kind -> kind.needs() == needs);
    }
}
