package io.althing.stacks.config;

import io.althing.stacks.state.InstanceKey;
import io.althing.stacks.state.ModulePath.Call;
import io.althing.stacks.state.ResourceAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The absolute address of a module or resource, as its dot-separated parts. The key of a part may
/// stand for every instance.
public record AddressPattern(List<Call> parts) {
    static final InstanceKey ANY = new InstanceKey.Index(-1);

    /// Returns the pattern that matches only the instance with this address.
    public static AddressPattern of(String address) {
        return new AddressPattern(ResourceAddress.parts(address));
    }

    /// Returns the pattern for the whole block to which this instance belongs.
    public AddressPattern whole() {
        return withLastKey(ANY);
    }

    public AddressPattern withLastKey(InstanceKey key) {
        List<Call> changed = new ArrayList<>(parts);
        changed.add(new Call(changed.removeLast().name(), key));
        return new AddressPattern(changed);
    }

    public boolean isWhole() {
        return parts.getLast().key().equals(ANY);
    }

    public boolean isModule() {
        return equals(module());
    }

    /// Returns the module that this pattern names, or the module of the resource that it names.
    public AddressPattern module() {
        int end = 0;
        while (end < parts.size() && parts.get(end).name().equals("module")) {
            end += 2;
        }
        return new AddressPattern(parts.subList(0, end));
    }

    /// Returns the address without keys.
    public String block() {
        return parts.stream().map(Call::name).collect(Collectors.joining("."));
    }

    boolean startsWith(AddressPattern start) {
        return parts.size() >= start.parts.size()
                && IntStream.range(0, start.parts.size()).allMatch(i -> matches(parts.get(i), start.parts.get(i)));
    }

    private static boolean matches(Call one, Call other) {
        return one.name().equals(other.name())
                && (one.key().equals(other.key())
                        || one.key().equals(ANY)
                        || other.key().equals(ANY));
    }

    /// Returns whether an instance can match both patterns.
    public boolean overlaps(AddressPattern other) {
        return parts.size() == other.parts.size() && startsWith(other);
    }

    /// Returns whether both patterns can name the same block, or both the same instance.
    public boolean canEqual(AddressPattern other) {
        return overlaps(other) && isWhole() == other.isWhole();
    }

    /// Returns whether this pattern can name something in a module, or one instance of a block.
    boolean isInside(AddressPattern outer) {
        return startsWith(outer) && (parts.size() > outer.parts.size() || (outer.isWhole() && !isWhole()));
    }
}
