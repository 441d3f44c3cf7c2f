package io.althing.feature.kubernetes.controller;

import io.althing.feature.kubernetes.object.ObjectKey;
import io.althing.store.share.FairShares;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Feeds a bounded queue from a lazy stream of all keys that may need work. Not thread-safe.
///
/// The common pass never waits for a team. If a team has no space in the queue, the common pass
/// skips its keys, and the team gets a pass of its own.
public final class FairSweep {

    private static final String COMMON = FairShares.NO_OWNER;
    private static final int KEYS_PER_TURN = 64;

    private final Supplier<Stream<ObjectKey>> allKeys;
    private final UnaryOperator<String> ownerOfNamespace;
    private final Predicate<String> hasSpace;
    private final Map<String, Iterator<ObjectKey>> passes = new LinkedHashMap<>();

    /// The owners who need a further pass.
    private final Set<String> due = new LinkedHashSet<>();

    /// The teams whose keys the current common pass skips.
    private final Set<String> skipped = new HashSet<>();

    public FairSweep(
            Supplier<Stream<ObjectKey>> allKeys, UnaryOperator<String> ownerOfNamespace, Predicate<String> hasSpace) {
        this.allKeys = allKeys;
        this.ownerOfNamespace = ownerOfNamespace;
        this.hasSpace = hasSpace;
    }

    /// Requests a pass over the keys of a team, or over all keys for [FairShares#NO_OWNER]. It starts
    /// when the current pass of that owner has ended.
    public void request(String owner) {
        due.add(owner);
    }

    public boolean canAdvance() {
        return !ownersWithSpace().isEmpty();
    }

    private List<String> ownersWithSpace() {
        return Stream.concat(passes.keySet().stream(), due.stream())
                .distinct()
                .filter(hasSpace)
                .toList();
    }

    /// Advances each pass by a bounded number of keys. A pass that throws is lost.
    public void advance(Consumer<ObjectKey> queue) {
        ownersWithSpace().forEach(owner -> advance(owner, queue));
    }

    private void advance(String owner, Consumer<ObjectKey> queue) {
        Iterator<ObjectKey> rest = passes.remove(owner);
        if (rest == null) {
            due.remove(owner);
            skipped.removeIf(_ -> owner.equals(COMMON));
            rest = allKeys.get().iterator();
        }
        for (int i = 0; i < KEYS_PER_TURN && hasSpace.test(owner) && rest.hasNext(); i++) {
            ObjectKey key = rest.next();
            String team = ownerOfNamespace.apply(key.namespace());
            if (team.equals(owner) || owner.equals(COMMON) && !isSkipped(team)) {
                queue.accept(key);
            }
        }
        if (!ownerOfNamespace.apply(owner).equals(owner)) {
            // The team was deleted, so its keys have no owner now.
            due.add(COMMON);
        } else if (rest.hasNext()) {
            passes.put(owner, rest);
        }
    }

    private boolean isSkipped(String team) {
        if (!hasSpace.test(team) && skipped.add(team)) {
            due.add(team);
        }
        return skipped.contains(team);
    }
}
