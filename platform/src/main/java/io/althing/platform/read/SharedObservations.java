package io.althing.platform.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.store.auth.Caller;
import io.althing.store.module.KeyspaceView;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Subscriptions to values that are the same for many callers, such as the release of a
/// configuration; see [StateAccess#share]. If a user has many subscriptions to the same value, the
/// value is watched and read only once. After a change, each subscription needs only a check of its
/// permission and its callback. Thread-safe.
///
/// @param <K> identifies a value, by its `equals`
/// @param <T> the type of the values
public final class SharedObservations<K, T> {
    /// After this many callbacks, the thread serves the reads of other users.
    static final int CALLBACKS_PER_TASK = 256;

    /// Users have separate groups, so that one user's flood of reads cannot delay another's values.
    private record GroupId<K>(K key, @Nullable String user) {}

    private final StateAccess<?> state;
    private final StateReaders readers;
    private final BiFunction<K, KeyspaceView, Observed<T>> read;

    /// This object's lock also guards the fields of the groups, and is not held during callbacks.
    @GuardedBy("this")
    private final Map<GroupId<K>, Group> groups = new HashMap<>();

    SharedObservations(StateAccess<?> state, StateReaders readers, BiFunction<K, KeyspaceView, Observed<T>> read) {
        this.state = state;
        this.readers = readers;
        this.read = read;
    }

    /// Subscribes to the value of a key, for as long as the caller has the permission. Intermediate
    /// values may be skipped. The first value can be older than this member's state, and is then
    /// followed by the current one.
    ///
    /// @param next receives the values on a thread for reads. Calls do not overlap
    /// @param onEnd is called if the subscription ends with an error, possibly before this method
    ///     returns
    public Subscription observe(
            K key, Caller caller, ReadPermission permission, Consumer<T> next, Consumer<RequestException> onEnd) {
        var receiver = new Receiver<>(new Subscription(readers, caller, permission, onEnd), next);
        readers.add(receiver.subscription);
        if (!receiver.subscription.isOver()) {
            var id = new GroupId<>(key, caller.user());
            Group group;
            boolean isNew;
            synchronized (this) {
                isNew = !groups.containsKey(id);
                group = groups.computeIfAbsent(id, _ -> new Group(id, caller));
                group.all.add(receiver);
                group.due.add(receiver);
            }
            receiver.subscription.onRelease(() -> group.remove(receiver));
            if (isNew) {
                state.repeat(group.source, keys -> read.apply(key, keys), Observer.of(group::changed, group::fail))
                        .runSoon();
            } else {
                group.deliverSoon();
            }
        }
        return receiver.subscription;
    }

    private static final class Receiver<T> {
        final Subscription subscription;
        final Consumer<T> next;
        private @Nullable T last;

        Receiver(Subscription subscription, Consumer<T> next) {
            this.subscription = subscription;
            this.next = next;
        }

        void accept(T value) {
            try {
                if (!value.equals(last) && subscription.isAllowed()) {
                    last = value;
                    next.accept(value);
                }
            } catch (RuntimeException e) {
                subscription.fail(RequestErrors.of(e));
            }
        }
    }

    /// The subscriptions of one user to one key.
    private final class Group {
        final GroupId<K> id;

        /// Owns the watches. It needs no permission, and counts towards no limit.
        final Subscription source;

        final Set<Receiver<T>> all = new LinkedHashSet<>();

        /// The receivers that may lack the latest value.
        final SequencedSet<Receiver<T>> due = new LinkedHashSet<>();

        private @Nullable T latest;
        private boolean isDelivering;

        Group(GroupId<K> id, Caller caller) {
            this.id = id;
            this.source = new Subscription(readers, caller, (_, _) -> null, this::fail);
        }

        void changed(T value) {
            synchronized (SharedObservations.this) {
                latest = value;
                due.addAll(all);
            }
            if (beginDelivery()) {
                deliver();
            }
        }

        void deliverSoon() {
            if (beginDelivery()) {
                readers.execute(source.caller, false, this::deliver, this::fail);
            }
        }

        private boolean beginDelivery() {
            synchronized (SharedObservations.this) {
                boolean mayBegin = !isDelivering && latest != null && !due.isEmpty();
                isDelivering |= mayBegin;
                return mayBegin;
            }
        }

        private void deliver() {
            for (int i = 0; i < CALLBACKS_PER_TASK; i++) {
                Receiver<T> receiver;
                T value;
                synchronized (SharedObservations.this) {
                    value = latest;
                    if (value == null || due.isEmpty()) {
                        isDelivering = false;
                        return;
                    }
                    receiver = due.removeFirst();
                }
                receiver.accept(value);
            }
            readers.execute(source.caller, false, this::deliver, this::fail);
        }

        void remove(Receiver<T> receiver) {
            synchronized (SharedObservations.this) {
                all.remove(receiver);
                due.remove(receiver);
                if (!all.isEmpty()) {
                    return;
                }
                groups.remove(id, this);
            }
            source.close();
        }

        /// Ends all subscriptions, because the read has failed or the member stops.
        void fail(RequestException error) {
            List<Receiver<T>> ended;
            synchronized (SharedObservations.this) {
                groups.remove(id, this);
                ended = List.copyOf(all);
            }
            ended.forEach(each -> each.subscription.fail(error));
        }
    }
}
