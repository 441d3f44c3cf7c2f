package io.althing.feature.tasks.state;

import io.althing.feature.tasks.state.TaskTables.Actor;
import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.Group;
import io.althing.feature.tasks.state.TaskTables.Node;
import io.althing.feature.tasks.state.TaskTables.Strategy;
import io.althing.platform.state.Table;
import io.althing.store.module.KeyspaceView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Tracks the free resources of all bundles and of all nodes that are not lost, and chooses nodes
/// for actors and placement groups within their pool.
///
/// One pass can compare millions of demands with supplies on the apply thread, and is charged one
/// step for each. So it works with numbers instead of the names of resources.
final class FreeResources {
    /// The place that was chosen for an actor.
    ///
    /// @param bundle the index of the bundle in the actor's placement group; -1 if the actor has no
    ///     group
    record Spot(String node, int bundle) {}

    /// An amount of one resource.
    ///
    /// @param kind the number of the resource's name in [#kinds]
    private record Amount(int kind, long parts) {}

    /// The free resources of one node or one bundle.
    private static final class Supply {
        String node;
        final int[] kinds;
        final long[] free;
        boolean lacksBookedKind;
        int occupants;

        /// How many bundles of the group that is being placed are on this node.
        int bundlesOfGroup;

        Supply(String node, Amount[] resources) {
            this.node = node;
            this.kinds = Arrays.stream(resources).mapToInt(Amount::kind).toArray();
            this.free = Arrays.stream(resources).mapToLong(Amount::parts).toArray();
        }

        private int indexOf(int kind) {
            int index = kinds.length - 1;
            while (index >= 0 && kinds[index] != kind) {
                index--;
            }
            return index;
        }

        boolean fits(Amount[] demand) {
            for (Amount each : demand) {
                int index = indexOf(each.kind);
                if (each.parts > (index < 0 ? 0 : free[index])) {
                    return false;
                }
            }
            return true;
        }

        /// Reserves or returns the resources of one occupant.
        ///
        /// @param sign 1 to reserve the resources, -1 to return them
        void book(Amount[] demand, int sign) {
            for (Amount each : demand) {
                int index = indexOf(each.kind);
                if (index >= 0) {
                    free[index] -= sign * each.parts;
                }
                lacksBookedKind |= index < 0;
            }
            occupants += sign;
        }
    }

    private final Map<String, Integer> kinds = new LinkedHashMap<>();
    private final SortedMap<String, Supply> nodes = new TreeMap<>();
    private final SortedMap<String, List<Supply>> bundles = new TreeMap<>();
    private final SortedMap<String, List<Supply>> nodesByPool = new TreeMap<>();
    private final KeyspaceView keys;

    FreeResources(KeyspaceView keys, Map<String, Node> allNodes, Map<String, Group> groups, Map<String, Actor> actors) {
        this.keys = keys;
        allNodes.forEach((id, node) -> {
            if (!node.isLost()) {
                var supply = new Supply(id, amounts(node.offer().resources()));
                nodes.put(id, supply);
                nodesByPool.computeIfAbsent(node.pool(), _ -> new ArrayList<>()).add(supply);
            }
        });
        groups.forEach(this::book);
        actors.values().stream()
                .filter(Actor::isPlaced)
                .forEach(actor -> book(actor.spec(), new Spot(actor.node(), actor.bundle())));
    }

    static FreeResources of(KeyspaceView keys) {
        return new FreeResources(
                keys, all(TaskTables.NODES, keys), all(TaskTables.GROUPS, keys), all(TaskTables.ACTORS, keys));
    }

    static <K, V> SortedMap<K, V> all(Table<K, V> table, KeyspaceView keys) {
        SortedMap<K, V> all = new TreeMap<>();
        table.all().rows(keys, Integer.MAX_VALUE).forEach(row -> all.put(row.key(), row.value()));
        return all;
    }

    /// Leaves out amounts of 0, which fit everywhere.
    private Amount[] amounts(Map<String, Long> resources) {
        return resources.entrySet().stream()
                .filter(each -> each.getValue() != 0)
                .map(each -> new Amount(kinds.computeIfAbsent(each.getKey(), _ -> kinds.size()), each.getValue()))
                .toArray(Amount[]::new);
    }

    private void book(String id, Group group) {
        List<Supply> supplies = new ArrayList<>();
        for (int i = 0; i < group.nodes().size(); i++) {
            var resources = amounts(group.spec().bundles().get(i).resources());
            supplies.add(new Supply(group.nodes().get(i), resources));
            if (nodes.get(group.nodes().get(i)) instanceof Supply node) {
                node.book(resources, 1);
            }
        }
        bundles.put(id, supplies);
    }

    private void book(ActorSpec actor, Spot spot) {
        List<Supply> ofGroup = bundles.getOrDefault(actor.group(), List.of());
        if (spot.bundle >= 0 && spot.bundle < ofGroup.size()) {
            ofGroup.get(spot.bundle).book(amounts(actor.resources()), 1);
        } else if (spot.bundle < 0 && nodes.get(spot.node) instanceof Supply node) {
            node.book(amounts(actor.resources()), 1);
        }
    }

    /// Chooses a place for an actor and reserves its resources there. Among the nodes or bundles
    /// where the actor fits, it chooses the one with the fewest occupants.
    ///
    /// @return the place, or null if the actor fits nowhere
    @Nullable
    Spot take(ActorSpec actor) {
        boolean isInGroup = !actor.group().isEmpty();
        List<Supply> supplies = isInGroup
                ? bundles.getOrDefault(actor.group(), List.of())
                : nodesByPool.getOrDefault(actor.pool(), List.of());
        keys.budget().step(supplies.size());
        Amount[] demand = amounts(actor.resources());
        Spot spot = IntStream.range(0, supplies.size())
                .filter(i -> !isInGroup || actor.bundle() < 0 || actor.bundle() == i)
                .filter(i -> supplies.get(i).fits(demand) && nodes.containsKey(supplies.get(i).node))
                .boxed()
                .min(Comparator.<Integer>comparingInt(i -> supplies.get(i).occupants)
                        .thenComparing(i -> !supplies.get(i).node.equals(actor.preferredNode())))
                .map(i -> new Spot(supplies.get(i).node, isInGroup ? i : -1))
                .orElse(null);
        if (spot != null) {
            book(actor, spot);
        }
        return spot;
    }

    /// Chooses nodes for all bundles of a group that have no node yet, and reserves their
    /// resources. If one bundle does not fit, nothing is reserved.
    ///
    /// @return the node of each bundle, or null if the bundles do not fit
    @Nullable
    List<String> take(String id, Group group) {
        List<Supply> all = nodesByPool.getOrDefault(group.spec().pool(), List.of());
        // All bundles of a strictly packed group are on one node, so either all need a node or none does.
        List<List<Supply>> choices = group.spec().strategy() == Strategy.STRICT_PACK
                ? all.stream().map(List::of).toList()
                : List.of(all);
        List<Amount[]> demands = group.spec().bundles().stream()
                .map(each -> amounts(each.resources()))
                .toList();
        for (List<Supply> candidates : choices) {
            List<String> chosen = takeFrom(candidates, group, demands);
            if (chosen != null) {
                List<Supply> supplies = bundles.getOrDefault(id, List.of());
                for (int i = 0; i < supplies.size(); i++) {
                    if (supplies.get(i).node.isEmpty()) {
                        supplies.get(i).node = chosen.get(i);
                        supplies.get(i).occupants = 0;
                    }
                }
                return chosen;
            }
        }
        return null;
    }

    /// Places the bundles on the candidates greedily, starting with the bundle that fits on the
    /// fewest candidates. Returns the node of each bundle, or null if one bundle does not fit.
    private @Nullable List<String> takeFrom(List<Supply> candidates, Group group, List<Amount[]> demands) {
        List<String> chosen = new ArrayList<>(group.nodes());
        keys.budget().step(2L * candidates.size() * chosen.size());
        candidates.forEach(each -> each.bundlesOfGroup = 0);
        for (String id : chosen) {
            if (!id.isEmpty() && nodes.get(id) instanceof Supply node) {
                node.bundlesOfGroup++;
            }
        }
        List<Runnable> undo = new ArrayList<>();
        for (int i : scarcestFirst(candidates, group, demands)) {
            Amount[] demand = demands.get(i);
            Supply supply = best(candidates, demand, group.spec().strategy());
            if (supply == null) {
                undo.forEach(Runnable::run);
                return null;
            }
            supply.book(demand, 1);
            undo.add(() -> supply.book(demand, -1));
            supply.bundlesOfGroup++;
            chosen.set(i, supply.node);
        }
        return chosen;
    }

    /// Returns the first of the candidates that suit the strategy best and have the fewest occupants.
    private static @Nullable Supply best(List<Supply> candidates, Amount[] demand, Strategy strategy) {
        int sign = strategy == Strategy.SPREAD || strategy == Strategy.STRICT_SPREAD ? 1 : -1;
        Supply best = null;
        for (Supply each : candidates) {
            boolean isBetter = best == null
                    || (each.bundlesOfGroup == best.bundlesOfGroup
                            ? each.occupants < best.occupants
                            : sign * each.bundlesOfGroup < sign * best.bundlesOfGroup);
            if (isBetter && (strategy != Strategy.STRICT_SPREAD || each.bundlesOfGroup == 0) && each.fits(demand)) {
                best = each;
            }
        }
        return best;
    }

    private static List<Integer> scarcestFirst(List<Supply> candidates, Group group, List<Amount[]> demands) {
        long[] fitting = new long[demands.size()];
        for (Supply supply : candidates) {
            for (int i = 0; i < fitting.length; i++) {
                fitting[i] += supply.fits(demands.get(i)) ? 1 : 0;
            }
        }
        return IntStream.range(0, fitting.length)
                .filter(i -> group.nodes().get(i).isEmpty())
                .boxed()
                .sorted(Comparator.comparingLong(i -> fitting[i]))
                .toList();
    }

    void checkNotOverbooked() {
        List<Supply> all = new ArrayList<>(nodes.values());
        bundles.values().forEach(all::addAll);
        for (Supply supply : all) {
            if (supply.lacksBookedKind || Arrays.stream(supply.free).anyMatch(parts -> parts < 0)) {
                throw new IllegalStateException("the node " + supply.node + " is overbooked");
            }
        }
    }
}
