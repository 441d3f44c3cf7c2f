package io.althing.feature.registry.state;

import static io.althing.feature.registry.state.RegistryTables.TAGS;

import io.althing.feature.registry.state.RegistryTables.InstanceKey;
import io.althing.feature.registry.state.RegistryTables.Subject;
import io.althing.feature.registry.state.RegistryTables.Tag;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.module.Workspace;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;

/// Maintains the number of instances that have each tag of a service. A request can write one
/// instance many times, so only the difference between its first and its last tags is counted.
final class TagCounts {
    private record Change(List<String> before, List<String> after) {}

    private final Workspace keys;
    private final ChangeRevisions revisions;
    private final Map<InstanceKey, Change> changes = new LinkedHashMap<>();

    TagCounts(Workspace keys, ChangeRevisions revisions) {
        this.keys = keys;
        this.revisions = revisions;
    }

    void changed(InstanceKey instance, List<String> before, List<String> after) {
        if (before.equals(after)) {
            return;
        }
        changes.merge(instance, new Change(before, after), (first, last) -> new Change(first.before, last.after));
        if (keys.featureLevel() < FeatureLevel.SECOND) {
            // Version 1.0 wrote the counts after each change, and was charged for that.
            write();
        }
    }

    /// Writes the counts. Must be called at the end of each request.
    void write() {
        changes.forEach((instance, change) -> {
            count(instance.service(), change.before, change.after, -1);
            count(instance.service(), change.after, change.before, 1);
        });
        changes.clear();
    }

    private void count(String service, List<String> tags, List<String> except, int change) {
        keys.budget().stepSinceLevel2(2L * (tags.size() + except.size()));
        // TreeSet.removeAll would search the other list for each tag.
        var counted = new TreeSet<>(tags);
        except.forEach(counted::remove);
        counted.forEach(tag -> count(new Tag(service, tag), change));
    }

    private void count(Tag tag, int change) {
        int before = Objects.requireNonNullElse(TAGS.get(keys, tag), 0);
        int after = before + change;
        if (after == 0) {
            TAGS.delete(keys, tag);
        } else {
            TAGS.put(keys, tag, after);
        }
        if (before == 0 || after == 0) {
            revisions.changed(Subject.SET_OF_SERVICES);
        }
    }
}
