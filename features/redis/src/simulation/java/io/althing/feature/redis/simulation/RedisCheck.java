package io.althing.feature.redis.simulation;

import static io.althing.feature.redis.state.command.RedisReplies.NULL;
import static io.althing.feature.redis.state.command.RedisReplies.OK;
import static io.althing.feature.redis.state.command.RedisReplies.integer;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.RedisModule;
import io.althing.feature.redis.state.RedisResult;
import io.althing.feature.redis.state.data.RedisKey;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.simulation.WorkloadContext;
import io.althing.simulation.check.HistoryRecorder;
import io.althing.simulation.check.KeyspaceReplay;
import io.althing.simulation.workload.RecordedCall;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks a simulated run by replaying the actions on a model, in the order in which they appear in
/// the history. Each reply must match the model's reply. A key may expire only after its time to
/// live, counted from when its request was sent.
///
/// The time to live is checked in the cluster's steady time, and also in true time, whatever the
/// wall clocks do. A request from before the rise to feature level 2 behaves as in version 1.0, so its
/// key may also expire by the cluster's date, which goes on while the steady time stands still.
final class RedisCheck {
    /// The state of one key in the model.
    ///
    /// @param holder the text of a string, or the field of a hash
    private record Entry(String holder, long count, Lifetime lifetime) {}

    /// When a key may expire.
    ///
    /// @param endNanos the earliest true time at which the key may expire
    /// @param endMillis the earliest steady time at which the key may expire
    /// @param mayFollowDate whether the key may also expire when the date reaches `endMillis`
    private record Lifetime(long endNanos, long endMillis, boolean mayFollowDate) {
        static final Lifetime ENDLESS = new Lifetime(Long.MAX_VALUE, Long.MAX_VALUE, false);
    }

    private final HistoryRecorder history;
    private final double clockDrift;
    private final Map<Integer, RedisAction> unexecuted = new TreeMap<>();
    private final Map<Integer, Lifetime> requestedLifetimes = new TreeMap<>();
    private final Map<Integer, RecordedCall> calls = new TreeMap<>();
    private final SortedMap<Long, List<RedisReply>> reads = new TreeMap<>();
    private final Map<String, Entry> entries = new TreeMap<>();
    private final Map<String, Long> changedRevisions = new TreeMap<>();
    private long checked;

    RedisCheck(WorkloadContext context) {
        this.history = context.history(RedisModule.NUMBER);
        this.clockDrift = context.conditions().clockDrift();
    }

    void sent(RedisAction action, long nowNanos) {
        unexecuted.put(action.id(), action);
        long ttlNanos = (long) (TimeUnit.MILLISECONDS.toNanos(action.number()) / (1 + clockDrift));
        requestedLifetimes.put(
                action.id(),
                new Lifetime(
                        history.isSteady() ? nowNanos + ttlNanos : 0,
                        history.appliedMillis() + action.number(),
                        !history.isSteady()));
    }

    void ended(RedisAction action, RecordedCall call) {
        calls.put(action.id(), call);
    }

    /// Records the result of a member's read of the key `lock` from its local state.
    void read(RedisResult result) {
        reads.computeIfAbsent(result.revision(), _ -> new ArrayList<>()).addAll(result.replies());
    }

    /// Checks the whole run, and returns the number of assertions made.
    long check() {
        var keys = new KeyspaceReplay();
        history.history().forEach((revision, events) -> {
            checkReadsBefore(revision);
            keys.follow(events);
            RedisModule.MACHINE.checkInvariants(keys);
            events.stream()
                    .filter(event -> RedisTables.MESSAGES.has(event.pair().key()))
                    .map(event -> RedisTables.MESSAGES
                            .rowOf(event.pair())
                            .value()
                            .payload()
                            .toString()
                            .split(" ", -1))
                    .forEach(announced -> replay(Integer.parseInt(announced[0]), announced[1].equals("1"), revision));
            if (events.stream()
                    .anyMatch(event -> RedisTables.CONVERSION.has(event.pair().key()))) {
                // Converting an expiry of feature level 1 rewrites its key, which counts as a change like a renewal.
                events.stream()
                        .filter(event -> RedisTables.KEYS.has(event.pair().key()))
                        .forEach(event -> changedRevisions.put(
                                RedisTables.KEYS
                                        .keyOf(event.pair().key())
                                        .name()
                                        .toString(),
                                revision));
            }
            for (String key : List.copyOf(entries.keySet())) {
                if (!RedisTables.KEYS.contains(keys, RedisKey.of(0, Bytes.utf8(key)))) {
                    expire(key, revision);
                }
            }
        });
        checkReadsBefore(Long.MAX_VALUE);
        unexecuted.values().forEach(this::checkUnexecuted);
        return checked;
    }

    private void require(boolean holds, Supplier<String> problem) {
        checked++;
        if (!holds) {
            throw new AssertionError("Redis: " + problem.get());
        }
    }

    private void checkReadsBefore(long revision) {
        RedisReply expected = entries.get("lock") instanceof Entry entry ? text(entry.holder) : NULL;
        var due = reads.headMap(revision);
        due.forEach((at, replies) -> require(
                replies.stream().allMatch(expected::equals),
                () -> "reads at " + at + " have " + replies + ", not " + expected));
        due.clear();
    }

    private @Nullable RedisResult resultOf(RedisAction action) {
        return calls.get(action.id()) instanceof RecordedCall call
                        && call.result() instanceof CommandResult.ModuleResult(var _, RedisResult result)
                ? result
                : null;
    }

    private void checkUnexecuted(RedisAction action) {
        RedisResult result = resultOf(action);
        require(result == null || !result.isExecuted(), () -> action + " has a reply, but is not in the history");
        // A transaction may be aborted only if its key changed after the watched revision.
        require(
                result == null || changedRevisions.getOrDefault(action.key(), 0L) > action.number(),
                () -> action + " is aborted without a change");
    }

    private void expire(String key, long revision) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            long atNanos = history.firstObservedNanos(revision);
            Lifetime lifetime = entry.lifetime;
            long atMillis = lifetime.mayFollowDate
                    ? Math.max(history.latestMillis(revision), history.latestDateMillis(revision))
                    : history.latestMillis(revision);
            require(
                    atNanos >= lifetime.endNanos,
                    () -> key + " vanishes too early, at " + atNanos + " in revision " + revision + ": " + entry);
            require(
                    atMillis >= lifetime.endMillis,
                    () -> key + " vanishes too early, at the cluster's time " + atMillis + ": " + entry);
            changedRevisions.put(key, revision);
        }
    }

    private void replay(int id, boolean hasExisted, long revision) {
        RedisAction action = unexecuted.remove(id);
        if (action == null) {
            throw new AssertionError("Redis: the action " + id + " takes effect twice");
        }
        if (!hasExisted) {
            expire(action.key(), revision);
        }
        require(hasExisted == entries.containsKey(action.key()), () -> action + " finds a key that was deleted");
        if (action.kind() == RedisAction.Kind.PUT_IF_UNCHANGED) {
            require(
                    changedRevisions.getOrDefault(action.key(), 0L) <= action.number(),
                    () -> action + " misses a change");
        }
        RedisReply expected = apply(action, entries.get(action.key()), revision);
        if (calls.get(id) instanceof RecordedCall call) {
            require(
                    call.ending() != RecordedCall.Ending.REFUSED && call.floorRevision < revision,
                    () -> call + " takes effect at " + revision);
        }
        if (resultOf(action) instanceof RedisResult result) {
            require(
                    result.revision() == revision && result.replies().getLast().equals(expected),
                    () -> action + " gets " + result + " instead of " + expected + " at " + revision);
        }
    }

    private RedisReply apply(RedisAction action, @Nullable Entry old, long revision) {
        boolean isOwn = old != null && old.holder.equals(action.holder());
        long count = old == null ? 0 : old.count;
        var held = new Entry(action.holder(), count + 1, Objects.requireNonNull(requestedLifetimes.get(action.id())));
        var lasting = new Entry(action.holder(), count + 1, Lifetime.ENDLESS);
        return switch (action.kind()) {
            case LOCK -> old == null ? change(action, held, revision, OK) : NULL;
            case RENEW -> isOwn ? change(action, held, revision, OK) : NULL;
            case UNLOCK -> isOwn ? change(action, null, revision, integer(1)) : integer(0);
            case ENTER -> old == null || isOwn ? change(action, held, revision, integer(count + 1)) : integer(0);
            case LEAVE ->
                old != null && isOwn
                        ? change(
                                action,
                                count == 1 ? null : new Entry(old.holder, count - 1, old.lifetime),
                                revision,
                                integer(count - 1))
                        : integer(-1);
            case TOKEN -> isOwn ? integer(changedRevisions.getOrDefault(action.key(), 0L)) : NULL;
            case INCREMENT -> change(action, lasting, revision, integer(count + 1));
            case PUT, PUT_IF_UNCHANGED -> change(action, lasting, revision, OK);
            case DELETE -> old == null ? integer(0) : change(action, null, revision, integer(1));
        };
    }

    private RedisReply change(RedisAction action, @Nullable Entry next, long revision, RedisReply reply) {
        entries.compute(action.key(), (_, _) -> next);
        changedRevisions.put(action.key(), revision);
        return reply;
    }
}
