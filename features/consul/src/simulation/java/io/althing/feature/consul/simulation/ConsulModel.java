package io.althing.feature.consul.simulation;

import io.althing.feature.consul.state.ConsulResponse;
import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvEntry;
import io.althing.feature.consul.state.KvOperation;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A reference model of Consul's keys, sessions and lock delays in plain collections. The simulator
/// compares the state machine with it.
record ConsulModel(
        SortedMap<String, KvEntry> entries, SortedMap<UUID, ConsulSession> sessions, SortedSet<String> delayed) {
    /// The outcome of a transaction on the model.
    ///
    /// @param errors the reason for each failed operation, keyed by the position of the operation
    record Effect(ConsulModel after, boolean isChange, List<List<KvEntry>> results, SortedMap<Integer, Reason> errors) {
        boolean hasResponse(ConsulResponse response) {
            if (response instanceof ConsulResponse.Failed(var failures)) {
                return failures.size() == errors.size()
                        && failures.stream().allMatch(each -> each.refusal().reason() == errors.get(each.operation()));
            }
            return errors.isEmpty()
                    && response instanceof ConsulResponse.Done done
                    && done.results().equals(results);
        }
    }

    static ConsulModel of(ConsulView view) {
        var model = new ConsulModel(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(view.keysInLockDelay()));
        view.entries("").forEach(entry -> model.entries.put(entry.key(), entry));
        view.sessions().forEach(session -> model.sessions.put(session.value().id(), session.value()));
        return model;
    }

    ConsulModel copy() {
        return new ConsulModel(new TreeMap<>(entries), new TreeMap<>(sessions), new TreeSet<>(delayed));
    }

    /// Ends a session, and returns the keys whose lock delay starts as a result.
    List<String> end(ConsulSession session, long revision) {
        sessions.remove(session.id());
        var held = entries.values().stream()
                .filter(entry -> session.id().equals(entry.session()))
                .toList();
        for (KvEntry old : held) {
            var released =
                    new KvEntry(old.key(), old.value(), 0, old.lockIndex(), null, old.createRevision(), revision);
            entries.compute(old.key(), (_, _) -> session.deletesKeys() ? null : released);
        }
        List<String> keys = session.lockDelay().isZero()
                ? List.of()
                : held.stream().map(KvEntry::key).toList();
        delayed.addAll(keys);
        return keys;
    }

    /// Executes a transaction on a copy of this model. Every written value must differ from all
    /// earlier values, because the model does not handle writes that change nothing.
    Effect execute(List<KvOperation> operations, long revision) {
        ConsulModel next = copy();
        var results = new ArrayList<List<KvEntry>>();
        var errors = new TreeMap<Integer, Reason>();
        boolean isChange = false;
        for (int i = 0; i < operations.size(); i++) {
            if (next.refusal(operations.get(i)) instanceof Reason reason) {
                errors.put(i, reason);
            } else {
                results.add(next.apply(operations.get(i), revision));
                isChange |= !next.equals(this);
            }
        }
        return new Effect(errors.isEmpty() ? next : this, isChange && errors.isEmpty(), results, errors);
    }

    private @Nullable Reason refusal(KvOperation operation) {
        KvEntry entry = entries.get(operation.key());
        UUID holder = entry == null ? null : entry.session();
        boolean isHolder = holder != null && holder.equals(operation.session());
        boolean isCurrent = operation.index() == (entry == null ? 0 : entry.changeRevision());
        return switch (operation.verb()) {
            case GET -> entry == null ? Reason.NO_SUCH_KEY : null;
            case CAS -> isCurrent ? null : Reason.CHANGED;
            case DELETE_CAS -> isCurrent || entry == null ? null : Reason.CHANGED;
            case UNLOCK -> isHolder ? null : Reason.LOCK_NOT_HELD;
            case LOCK -> {
                if (!sessions.containsKey(operation.session())) {
                    yield Reason.NO_SUCH_SESSION;
                }
                if (delayed.contains(operation.key())) {
                    yield Reason.LOCK_DELAY;
                }
                yield holder == null || isHolder ? null : Reason.LOCK_HELD;
            }
            default -> null;
        };
    }

    private List<KvEntry> apply(KvOperation operation, long revision) {
        String key = operation.key();
        KvEntry old = entries.getOrDefault(key, new KvEntry(key, Bytes.EMPTY, 0, 0, null, revision, revision));
        return switch (operation.verb()) {
            case GET -> List.of(old);
            // As in Consul, a write without the lock keeps the holder and resets the lock index.
            case SET, CAS -> put(old, operation.value(), 0, old.session(), revision);
            case LOCK ->
                put(
                        old,
                        operation.value(),
                        old.lockIndex() + (old.session() == null ? 1 : 0),
                        operation.session(),
                        revision);
            case UNLOCK -> put(old, operation.value(), old.lockIndex(), null, revision);
            case DELETE, DELETE_CAS, DELETE_TREE -> {
                // No key of the workload is a prefix of another key, so this also deletes a single key correctly.
                entries.keySet().removeIf(each -> each.startsWith(key));
                yield List.of();
            }
            default -> throw new IllegalArgumentException("no client sends " + operation);
        };
    }

    private List<KvEntry> put(KvEntry old, Bytes value, long lockIndex, @Nullable UUID holder, long revision) {
        entries.put(old.key(), new KvEntry(old.key(), value, 0, lockIndex, holder, old.createRevision(), revision));
        return List.of(new KvEntry(old.key(), Bytes.EMPTY, 0, lockIndex, holder, old.createRevision(), revision));
    }
}
