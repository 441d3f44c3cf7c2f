package io.althing.stacks.engine;

import static java.util.Objects.requireNonNull;

import io.althing.stacks.StackException;
import io.althing.stacks.config.ModuleConfig;
import io.althing.stacks.config.Move;
import io.althing.stacks.config.Repetition;
import io.althing.stacks.config.ResourceConfig;
import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath;
import io.althing.stacks.state.ObjectAddress;
import io.althing.stacks.state.ResourceAddress;
import io.althing.stacks.state.StateObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Computes the new addresses of stored objects, so that changing an address does not destroy the
/// object. An object moves because of a `moved` block, or because `count` was added to or removed
/// from its resource or module.
final class ObjectMoves {
    private final StackContext context;

    /// The `moved` blocks, with the longest source address first. This order lets a resource move
    /// out of a module that is renamed at the same time.
    private final List<Move> blocks;

    ObjectMoves(StackContext context) {
        this.context = context;
        this.blocks = context.configuration().root().withDescendants().stream()
                .flatMap(module -> module.moves().stream())
                .sorted(Comparator.comparingInt(
                        move -> -move.module().size() - move.from().size()))
                .toList();
    }

    /// Returns a map from old to new address for the instances that move.
    ///
    /// @throws StackException if `moved` blocks give two objects the same address
    SortedMap<ResourceAddress, ResourceAddress> of(Set<ResourceAddress> stored) {
        Map<ResourceAddress, ResourceAddress> origins = new HashMap<>();
        for (ResourceAddress origin : new TreeSet<>(stored)) {
            ResourceAddress target = followBlocks(origin);
            ResourceAddress other = origins.put(target, origin);
            if (other != null) {
                ResourceAddress moved = origin.equals(target) ? other : origin;
                throw new StackException(firstFor(moved, blocks).orElseThrow().at() + ": " + moved + " cannot move to "
                        + target + ", which already has an object; correct the moved block");
            }
        }
        for (ResourceAddress address : new TreeSet<>(origins.keySet())) {
            ResourceAddress target = followBlocks(followCount(address));
            if (!origins.containsKey(target)) {
                origins.put(target, requireNonNull(origins.remove(address)));
            }
        }
        SortedMap<ResourceAddress, ResourceAddress> moves = new TreeMap<>();
        origins.forEach((target, origin) -> moves.put(origin, target));
        moves.entrySet().removeIf(move -> move.getKey().equals(move.getValue()));
        return moves;
    }

    private static Optional<Move> firstFor(ResourceAddress address, List<Move> blocks) {
        return blocks.stream().filter(move -> move.applyTo(address).isPresent()).findFirst();
    }

    /// Applies `moved` blocks to an address until none matches. Each block is applied at most once,
    /// so a cycle cannot loop forever.
    private ResourceAddress followBlocks(ResourceAddress origin) {
        List<Move> unused = new ArrayList<>(blocks);
        ResourceAddress address = origin;
        while (firstFor(address, unused).orElse(null) instanceof Move move) {
            address = move.applyTo(address).orElseThrow();
            unused.remove(move);
        }
        return address;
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

    /// Throws if the configuration declares an instance at an address that a `moved` block moves
    /// away from. Each apply would create that instance, and the next plan would move it again.
    void requireNotMoved(ResourceAddress declared) {
        if (firstFor(declared, blocks).orElse(null) instanceof Move move) {
            throw new StackException(move.at() + ": the configuration still declares " + declared
                    + ", which this block moves away; declare it only at its new address");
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
