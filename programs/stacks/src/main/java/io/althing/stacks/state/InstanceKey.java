package io.althing.stacks.state;

import io.althing.format.json.JsonTrees;
import java.util.Comparator;

/// Identifies one instance of a resource or module that has `count` or `for_each`. `toString`
/// returns the key as it is written in an address.
public sealed interface InstanceKey {
    InstanceKey NONE = new None();

    Comparator<InstanceKey> ORDER = Comparator.<InstanceKey>comparingInt(key -> switch (key) {
                case None _ -> -1;
                case Index(int index) -> index;
                case Name _ -> Integer.MAX_VALUE;
            })
            .thenComparing(key -> key instanceof Name(String name) ? name : "");

    /// The key of the only instance of a block without `count` or `for_each`.
    record None() implements InstanceKey {
        @Override
        public String toString() {
            return "";
        }
    }

    /// The key of an instance of a block with `count`.
    record Index(int index) implements InstanceKey {
        @Override
        public String toString() {
            return "[" + index + "]";
        }
    }

    /// The key of an instance of a block with `for_each`.
    record Name(String name) implements InstanceKey {
        @Override
        public String toString() {
            return "[" + JsonTrees.write(name.replace("${", "$${").replace("%{", "%%{")) + "]";
        }
    }
}
