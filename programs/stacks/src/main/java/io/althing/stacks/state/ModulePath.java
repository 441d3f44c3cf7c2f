package io.althing.stacks.state;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The address of one instance of a module, such as `module.zone["a"].module.net`.
public record ModulePath(List<Call> calls) {
    public static final ModulePath ROOT = new ModulePath(List.of());

    /// One level of the path.
    public record Call(String name, InstanceKey key) {}

    public ModulePath {
        calls = List.copyOf(calls);
    }

    public boolean isRoot() {
        return calls.isEmpty();
    }

    public ModulePath child(String name, InstanceKey key) {
        List<Call> longer = new ArrayList<>(calls);
        longer.add(new Call(name, key));
        return new ModulePath(longer);
    }

    /// Returns the path without instance keys, such as `module.zone`.
    public String block() {
        return calls.stream().map(call -> "module." + call.name()).collect(Collectors.joining("."));
    }

    /// Returns whether both paths are different instances of one module. Their objects cannot
    /// depend on each other.
    public boolean isSiblingOf(ModulePath other) {
        return !equals(other) && block().equals(other.block());
    }

    /// Returns the path with a trailing dot, as the prefix of an address. The root module's prefix
    /// is empty.
    public String prefix() {
        return isRoot() ? "" : this + ".";
    }

    @Override
    public String toString() {
        return calls.stream().map(call -> "module." + call.name() + call.key()).collect(Collectors.joining("."));
    }
}
