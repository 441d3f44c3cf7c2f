package io.althing.stacks.plugin;

import io.althing.client.Althing;
import io.althing.format.hcl.value.Value;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A type of resource. Each value is an object of its arguments, with the defaults filled in.
interface ManagedKind {
    List<Argument> arguments();

    /// Returns the arguments that identify an object, in their order in its id.
    default List<String> identity() {
        return List.of("name");
    }

    /// Checks a wholly known value.
    ///
    /// @throws IllegalArgumentException if the cluster would refuse it, or read it back otherwise
    void validate(Value wanted);

    /// Returns `known` with what the cluster has now, or nothing if the object does not exist.
    Optional<Value> read(Althing althing, Value known);

    /// Creates the object with one request, and returns what exists then. [#update] does the rest.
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
