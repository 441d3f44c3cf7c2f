package io.althing.tasks.runtime;

import io.althing.tasks.ownership.OwnedKey;
import io.ray.api.ObjectRef;
import java.io.Serializable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A counted reference to an object. Only its key is serialised.
final class Ref<T> implements ObjectRef<T>, Serializable {
    /// Collects the references inside the value that this thread serialises.
    static final ThreadLocal<@Nullable List<Ref<?>>> COLLECTED = new ThreadLocal<>();

    final transient Core core;
    final transient Slot slot;
    private final String owner;
    private final long number;

    Ref(Core core, Slot slot) {
        this.core = core;
        this.slot = slot;
        owner = slot.key.owner();
        number = slot.key.number();
    }

    @Override
    public T get() {
        return get(-1);
    }

    @Override
    public T get(long timeoutMillis) {
        return Core.current().data.<T>get(List.of(this), timeoutMillis).get(0);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Ref<?> ref && number == ref.number && owner.equals(ref.owner);
    }

    @Override
    public int hashCode() {
        return 31 * owner.hashCode() + Long.hashCode(number);
    }

    @Override
    public String toString() {
        return "ObjectRef(" + slot.key + ")";
    }

    private Object writeReplace() {
        List<Ref<?>> collected = COLLECTED.get();
        if (collected == null) {
            throw new IllegalStateException(
                    "A reference can travel only in an argument, a result, or the value of Ray.put.");
        }
        collected.add(this);
        return this;
    }

    private Object readResolve() {
        return Core.current().objects.borrow(new OwnedKey(owner, number));
    }
}
