package io.althing.cli.migrate.engine;

import com.google.protobuf.ByteString;
import io.althing.api.v1.Migration;
import io.althing.api.v1.MigrationItem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Both sides of a migration, and the direction in which changes flow.
///
/// @param isForward whether clients write to the source
public record Sides(MigrationSource source, ClusterSide cluster, boolean isForward) {
    public static boolean isForward(Migration.Phase phase) {
        return phase != Migration.Phase.SWITCHED && phase != Migration.Phase.ROLLING_BACK;
    }

    MigrationSide active() {
        return isForward ? source : cluster;
    }

    MigrationSide passive() {
        return isForward ? cluster : source;
    }

    /// Reads the named items on both sides, and returns those that differ.
    public List<SideComparison.Difference> compare(List<ByteString> names) throws IOException {
        return names.isEmpty()
                ? List.of()
                : differences(active().read(names), passive().read(names));
    }

    List<SideComparison.Difference> differences(List<MigrationItem> items, List<MigrationItem> copies) {
        List<SideComparison.Difference> found = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            String text = Items.difference(source, isForward, items.get(i), copies.get(i));
            if (!text.isEmpty()) {
                found.add(new SideComparison.Difference(items.get(i), copies.get(i), text));
            }
        }
        return found;
    }
}
