package io.althing.stacks.plugin;

import io.althing.client.Althing;
import io.althing.format.hcl.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads, creates, updates and deletes one type of resource in the cluster. Each [Value] is an
/// object of the resource's arguments, with the defaults filled in.
interface ManagedKind {
    List<ResourceArgument> arguments();

    /// Returns the names of the arguments that identify an object, in the order in which they
    /// appear in its id.
    default List<String> identity() {
        return List.of("name");
    }

    /// Validates a value that has no unknown parts.
    ///
    /// @throws IllegalArgumentException if the cluster would reject the value, or would return a
    ///     different value when it is read
    void validate(Value wanted);

    /// Reads the object, and returns `known` updated with the cluster's current values. The result
    /// is empty if the object does not exist.
    Optional<Value> read(Althing althing, Value known);

    /// Creates the object with a single request, and returns its value after that request. If the
    /// value still differs from `wanted`, the caller then calls [#update].
    Value create(Althing althing, Value wanted);

    void update(Althing althing, Value current, Value wanted);

    void delete(Althing althing, Value current);

    static String text(Value object, String name) {
        return object.get(name).asString();
    }

    static List<String> texts(Value object, String name) {
        return object.get(name).elements().stream().map(Value::asString).toList();
    }

    static Value word(Enum<?> constant) {
        return Value.of(constant.name().toLowerCase(Locale.ROOT));
    }

    static <E extends Enum<E>> E choice(Value object, String name, E[] constants) {
        return Stream.of(constants)
                .filter(constant -> word(constant).equals(object.get(name)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(name + " must be one of "
                        + Stream.of(constants).map(ManagedKind::word).toList()));
    }
}
