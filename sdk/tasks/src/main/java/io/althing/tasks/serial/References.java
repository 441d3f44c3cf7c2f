package io.althing.tasks.serial;

import com.esotericsoftware.kryo.util.MapReferenceResolver;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Remembers which objects of a value were already written or read, so that shared objects are
/// transferred only once.
///
/// An immutable object, such as a record, can be constructed only after all its parts were read. If
/// a part refers back to that object, Kryo would store null. This class sets such a field later. It
/// rejects a back reference that is not stored directly in a field.
final class References extends MapReferenceResolver {
    private record Unfinished(int id, Class<?> type) {}

    private record Assignment(Object owner, Field field) {}

    private final Map<Integer, List<Assignment>> waiting = new HashMap<>();

    /// A reference to an unfinished object that was just read as null. It is cleared when
    /// [#fieldWasRead] finds the field that holds it.
    private @Nullable Unfinished unclaimed;

    @Override
    @SuppressWarnings("rawtypes") // Kryo declares the parameter so.
    public @Nullable Object getReadObject(Class type, int id) {
        requireComplete();
        Object object = super.getReadObject(type, id);
        unclaimed = object == null ? new Unfinished(id, type) : null;
        return object;
    }

    @Override
    public void setReadObject(int id, Object object) {
        requireComplete();
        super.setReadObject(id, object);
        if (!waiting.isEmpty()) {
            for (Assignment each : waiting.getOrDefault(id, List.of())) {
                try {
                    each.field().set(each.owner(), object);
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException("Kryo has made the field accessible", e);
                }
            }
            waiting.remove(id);
        }
    }

    /// Called after a field was read. If the field refers to an unfinished object, it is assigned when
    /// that object exists.
    void fieldWasRead(Object owner, Field field) {
        if (unclaimed == null) {
            return;
        }
        try {
            if (field.get(owner) != null) {
                // The reference was in an array or a collection inside the field.
                requireComplete();
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Kryo has made the field accessible", e);
        }
        waiting.computeIfAbsent(unclaimed.id(), id -> new ArrayList<>()).add(new Assignment(owner, field));
        unclaimed = null;
    }

    /// Checks that no reference to an unfinished object is left unresolved.
    ///
    /// @throws IllegalArgumentException if such a reference was read outside a field, where it
    ///     cannot be set later
    void requireComplete() {
        if (unclaimed != null) {
            throw new IllegalArgumentException("The value has a cycle that cannot be rebuilt: an immutable "
                    + unclaimed.type().getName()
                    + " contains an array, a collection or a record that refers back to it. Use an ordinary class"
                    + " or a mutable collection in its place.");
        }
    }

    @Override
    public void reset() {
        super.reset();
        waiting.clear();
        unclaimed = null;
    }
}
