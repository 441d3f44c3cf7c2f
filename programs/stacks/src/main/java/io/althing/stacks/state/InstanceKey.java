package io.althing.stacks.state;

import com.google.gson.JsonPrimitive;
import java.util.Comparator;

/// Tells apart the instances of a resource or module with `count` or `for_each`. The text of a key
/// is its form in an address.
public sealed interface InstanceKey {
    InstanceKey NONE = new None();

    Comparator<InstanceKey> ORDER = Comparator.<InstanceKey>comparingInt(key -> switch (key) {
                case None _ -> -1;
                case Index(int index) -> index;
                case Name _ -> Integer.MAX_VALUE;
            })
            .thenComparing(key -> key instanceof Name(String name) ? name : "");

    /// The only instance.
    record None() implements InstanceKey {
        @Override
        public String toString() {
            return "";
        }
    }

    /// From `count`.
    record Index(int index) implements InstanceKey {
        @Override
        public String toString() {
            return "[" + index + "]";
        }
    }

    /// From `for_each`.
    record Name(String name) implements InstanceKey {
        @Override
        public String toString() {
            return "[" + new JsonPrimitive(name.replace("${", "$${").replace("%{", "%%{")) + "]";
        }
    }
}
