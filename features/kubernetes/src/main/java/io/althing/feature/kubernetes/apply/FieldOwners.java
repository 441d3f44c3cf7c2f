package io.althing.feature.kubernetes.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.object.ApiStatusException;
import io.althing.feature.kubernetes.object.FieldError;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/// A mutable working copy of the `managedFields` of one object, used during one write.
final class FieldOwners {
    @Limit(
            of = "managers that update one Kubernetes object",
            per = Limit.Per.OWNER,
            beyond = "the oldest become `ancient-changes`",
            harmless = "as in Kubernetes, their fields stay")
    private static final int UPDATERS_MAX = 10;

    private static final int CONFLICTS_SHOWN_MAX = 1_000;

    private final Map<String, ManagedEntry> entries = new TreeMap<>();

    FieldOwners(JsonNode managedFields) {
        managedFields.forEach(entry -> put(ManagedEntry.fromJson(entry)));
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    List<ManagedEntry> all() {
        return List.copyOf(entries.values());
    }

    /// Returns the stored entry that has the same identity as the argument, or the argument if
    /// there is none.
    ManagedEntry find(ManagedEntry like) {
        return entries.getOrDefault(like.identity(), like);
    }

    /// Adds or replaces an entry. An entry without fields is removed instead.
    void put(ManagedEntry entry) {
        if (entry.fields().isEmpty()) {
            entries.remove(entry.identity());
        } else {
            entries.put(entry.identity(), entry);
        }
    }

    /// Returns the union of the fields of the chosen managers. The sets are merged pairwise, which
    /// stays fast for many managers.
    FieldSet owned(Predicate<ManagedEntry> chosen) {
        return union(entries.values().stream().filter(chosen).toList());
    }

    private static FieldSet union(List<ManagedEntry> some) {
        if (some.size() < 2) {
            return some.isEmpty() ? FieldSet.EMPTY : some.getFirst().fields();
        }
        return union(some.subList(0, some.size() / 2)).union(union(some.subList(some.size() / 2, some.size())));
    }

    /// Removes the fields that a write has changed or deleted from the sets of all managers.
    ///
    /// @param changes returns the changes for each API version that a manager uses
    void release(Function<String, FieldChanges> changes) {
        for (ManagedEntry entry : all()) {
            FieldChanges change = changes.apply(entry.apiVersion());
            put(entry.with(entry.fields().minus(change.written()).minus(change.removed())));
        }
    }

    /// Rejects a write that changes fields which belong to a manager.
    ///
    /// @param allowed the fields that may be taken over without a conflict
    /// @throws ApiStatusException 409 with the list of conflicts
    void refuseConflicts(Function<String, FieldChanges> changes, FieldSet allowed) {
        List<FieldError> causes = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        for (ManagedEntry entry : all()) {
            List<String> paths = new ArrayList<>();
            entry.fields()
                    .intersection(changes.apply(entry.apiVersion()).written())
                    .minus(allowed)
                    .describe("", paths, CONFLICTS_SHOWN_MAX - causes.size());
            if (!paths.isEmpty()) {
                lines.add("conflicts with " + entry.describe() + ":\n- " + String.join("\n- ", paths));
                paths.forEach(path ->
                        causes.add(new FieldError("FieldManagerConflict", path, "conflict with " + entry.describe())));
            }
        }
        if (!causes.isEmpty()) {
            String text = causes.size() == 1
                    ? "1 conflict: " + causes.getFirst().message() + ": "
                            + causes.getFirst().field()
                    : causes.size() + " conflicts: " + String.join("\n", lines);
            throw new ApiStatusException(409, "Conflict", "Apply failed with " + text).causedBy(causes);
        }
    }

    /// Merges the oldest `Update` entries of each version into an entry `ancient-changes`, to keep
    /// their number within [#UPDATERS_MAX].
    void joinOldUpdates() {
        List<ManagedEntry> updates = entries.values().stream()
                .filter(entry -> !entry.isApply())
                .sorted(ManagedEntry.ORDER)
                .toList();
        Map<String, List<ManagedEntry>> oldest = new HashMap<>();
        for (int i = 0, left = updates.size(); i < updates.size() && left > UPDATERS_MAX; i++) {
            List<ManagedEntry> ofVersion = oldest.computeIfAbsent(updates.get(i).apiVersion(), _ -> new ArrayList<>());
            left -= ofVersion.isEmpty() ? 0 : 1;
            ofVersion.add(updates.get(i));
        }
        oldest.forEach((version, joined) -> {
            if (joined.size() > 1) {
                joined.forEach(entry -> entries.remove(entry.identity()));
                var ancient = new ManagedEntry(
                        "ancient-changes", false, version, "", joined.getLast().time(), FieldSet.EMPTY);
                put(ancient.with(find(ancient).fields().union(union(joined))));
            }
        });
    }

    /// Sets or removes `metadata.managedFields`.
    ObjectNode writeTo(ObjectNode object) {
        if (entries.isEmpty()) {
            Metadata.of(object).remove("managedFields");
        } else {
            ArrayNode list = Metadata.of(object).putArray("managedFields");
            entries.values().stream().sorted(ManagedEntry.ORDER).forEach(entry -> list.add(entry.toJson()));
        }
        return object;
    }
}
