package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import io.althing.format.hcl.Location;
import io.althing.stacks.StackException;
import io.althing.stacks.config.AddressPattern;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.Move;
import io.althing.stacks.config.Repetition;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.graph.DependencyGraph;
import io.althing.stacks.plan.PlannedAction;
import io.althing.stacks.plan.ResourceChange;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Computes the new addresses of stored objects, so that changing an address does not destroy the
/// object. An object moves because of a `moved` block, or because `count` was added to or removed
/// from its resource or module.
final class ObjectMoves {
    private final StackContext context;

    private final List<Move> blocks;

    ObjectMoves(StackContext context) {
        this.context = context;
        this.blocks = context.configuration().root().withDescendants().stream()
                .flatMap(module -> module.moves().stream())
                .toList();
    }

    /// Returns a map from old to new address for the instances that move.
    ///
    /// @throws StackException if `moved` blocks contradict each other or the state
    SortedMap<ResourceAddress, ResourceAddress> of(Set<ResourceAddress> stored) {
        SortedMap<ResourceAddress, ResourceAddress> origins = new TreeMap<>();
        Set<Move> all = new LinkedHashSet<>(blocks);
        for (ResourceAddress address : new TreeSet<>(stored)) {
            origins.put(address, address);
            all.addAll(impliedFor(address));
        }
        Map<ResourceAddress, AddressPattern> patterns = new HashMap<>();
        for (Move move : inOrder(all)) {
            Map<ResourceAddress, ResourceAddress> step = new TreeMap<>();
            for (ResourceAddress address : origins.keySet()) {
                move.applyTo(patterns.computeIfAbsent(address, _ -> AddressPattern.of(address.toString())))
                        .ifPresent(target -> step.put(address, target));
            }
            carryOut(move, step, origins);
        }
        SortedMap<ResourceAddress, ResourceAddress> moves = new TreeMap<>();
        origins.forEach((target, origin) -> moves.put(origin, target));
        moves.entrySet().removeIf(move -> move.getKey().equals(move.getValue()));
        return moves;
    }

    private List<Move> inOrder(Set<Move> moves) {
        DependencyGraph<Move> graph = new DependencyGraph<>();
        for (Move move : moves) {
            graph.add(move);
            moves.stream()
                    .filter(other -> move.follows(other) && !move.equals(other))
                    .forEach(other -> graph.depend(move, other));
        }
        for (Move one : blocks) {
            for (Move other : blocks) {
                if (one.from().canEqual(other.from()) != one.to().canEqual(other.to())) {
                    throw new StackException(
                            one.at() + ": this moved block shares only one of its addresses with the block at "
                                    + other.at() + "; write successive moves as a chain");
                }
            }
        }
        if (!graph.cycles().isEmpty()) {
            throw new StackException("the moves at "
                    + graph.cycles().getFirst().stream().map(Move::at).toList()
                    + " form a cycle; apply them one after another");
        }
        return graph.sorted();
    }

    /// Moves instances, unless the module, resource or instance that a move names is occupied.
    private void carryOut(
            Move move, Map<ResourceAddress, ResourceAddress> step, Map<ResourceAddress, ResourceAddress> origins) {
        Function<ResourceAddress, Object> place = address -> move.to().isModule()
                ? address.module()
                : move.to().isWhole() ? address.withKey(InstanceKey.NONE) : address;
        Set<Object> occupied = origins.keySet().stream()
                .filter(address -> !step.containsKey(address))
                .map(place)
                .collect(Collectors.toSet());
        Map<ResourceAddress, ResourceAddress> moved = new HashMap<>();
        step.forEach((from, to) -> {
            if (!occupied.contains(place.apply(to))) {
                moved.put(to, requireNonNull(origins.remove(from)));
            } else if (blocks.contains(move)) {
                throw new StackException(move.at() + ": " + from + " cannot move to " + place.apply(to)
                        + ", which already has an object; correct the moved block");
            }
        });
        origins.putAll(moved);
    }

    /// Returns the moves that a change of `count` implies for an instance and for its own module.
    /// As in OpenTofu, there is none for a resource or module that a `moved` block mentions.
    private List<Move> impliedFor(ResourceAddress address) {
        ResourceAddress target = followCount(address);
        if (target.equals(address)) {
            return List.of();
        }
        List<AddressPattern> mentioned = blocks.stream()
                .flatMap(move -> Stream.of(move.from(), move.to()))
                .toList();
        var at = new Location("count of " + address.block(), 1, 1);
        List<Move> moves = new ArrayList<>();
        AddressPattern instance = AddressPattern.of(address.toString());
        if (mentioned.stream().noneMatch(instance.whole()::overlaps)) {
            moves.add(new Move(instance, instance.withLastKey(target.key()), 0, at));
        }
        AddressPattern module = instance.module();
        if (!address.module().isRoot()
                && mentioned.stream().map(AddressPattern::module).noneMatch(module::overlaps)) {
            moves.add(new Move(
                    module, module.withLastKey(target.module().calls().getLast().key()), 0, at));
        }
        moves.removeIf(move -> move.from().equals(move.to()));
        return moves;
    }

    /// Throws if a plan destroys an object and creates it again only because a change of `count`
    /// has implied no move.
    void requireNoMissedMove(List<ResourceChange> changes) {
        Set<ResourceAddress> created = changes.stream()
                .filter(change -> change.action() == PlannedAction.CREATE)
                .map(change -> change.address().resource())
                .collect(Collectors.toSet());
        for (ResourceChange change : changes) {
            ResourceAddress from = change.address().resource();
            ResourceAddress to = followCount(from);
            if (change.action() == PlannedAction.DELETE && !to.equals(from) && created.contains(to)) {
                throw new StackException(from
                        + " would be destroyed, because count was added or removed;"
                        + " to keep it, add a moved block from that address to "
                        + to);
            }
        }
    }

    private ResourceAddress followCount(ResourceAddress address) {
        ModuleConfig module = context.configuration().root();
        ModulePath path = ModulePath.ROOT;
        for (ModulePath.Call step : address.module().calls()) {
            ModuleConfig.Call call = module == null ? null : module.calls().get(step.name());
            path = path.child(step.name(), call == null ? step.key() : keyFor(call.repetition(), step.key()));
            module = call == null ? null : call.module();
        }
        ResourceConfig resource = context.resource(address.block());
        InstanceKey key = resource == null ? address.key() : keyFor(resource.repetition(), address.key());
        return new ResourceAddress(path, address.isData(), address.type(), address.name(), key);
    }

    /// Returns the key that a stored instance has after `count` was added or removed: `a` becomes
    /// `a[0]`, and `a[0]` becomes `a`.
    private static InstanceKey keyFor(Repetition repetition, InstanceKey stored) {
        InstanceKey first = new InstanceKey.Index(0);
        return switch (repetition) {
            case Repetition.ByCount _ -> stored.equals(InstanceKey.NONE) ? first : stored;
            case Repetition.Once _ -> stored.equals(first) ? InstanceKey.NONE : stored;
            case Repetition.ForEach _ -> stored;
        };
    }

    /// Throws if a `moved` block moves away a declared resource or module, or one of its instances.
    /// Each apply would create that instance, and the next plan would move it again.
    void requireNotMoved(String declared, Set<InstanceKey> keys) {
        AddressPattern whole = AddressPattern.of(declared).whole();
        for (Move move : blocks) {
            if (move.from().overlaps(whole)
                    && (move.from().isWhole()
                            || keys.contains(move.from().parts().getLast().key()))) {
                throw new StackException(move.at() + ": the configuration still declares " + declared
                        + ", which this block moves away; declare it only at its new address");
            }
        }
    }

    /// Returns the objects at their new addresses. It also updates their stored dependencies, which
    /// determine the order of deletions.
    static Map<ObjectAddress, StateObject> apply(
            Map<ResourceAddress, ResourceAddress> moves, Map<ObjectAddress, StateObject> objects) {
        Map<String, SortedSet<String>> blocksNow = new HashMap<>();
        for (ObjectAddress address : objects.keySet()) {
            blocksNow
                    .computeIfAbsent(address.resource().block(), _ -> new TreeSet<>())
                    .add(moves.getOrDefault(address.resource(), address.resource())
                            .block());
        }
        Map<ObjectAddress, StateObject> moved = new HashMap<>();
        objects.forEach((address, object) -> {
            List<String> dependencies = object.dependencies().stream()
                    .flatMap(block -> blocksNow.getOrDefault(block, new TreeSet<>(Set.of(block))).stream())
                    .distinct()
                    .toList();
            moved.put(
                    new ObjectAddress(moves.getOrDefault(address.resource(), address.resource()), address.deposed()),
                    dependencies.equals(object.dependencies())
                            ? object
                            : object.withOrder(dependencies, object.isCreateBeforeDestroy()));
        });
        return moved;
    }
}
