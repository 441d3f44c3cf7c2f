package io.althing.store;

import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.RangeQuery;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyValue;
import io.althing.store.query.RangeReader;
import io.althing.store.watch.KeyEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A simple implementation of the store, without regard for time or space: a whole map for each
/// revision.
final class ReferenceStore {
    final TreeMap<Long, TreeMap<Bytes, KeyValue>> states = new TreeMap<>();
    final TreeMap<Long, List<KeyEvent>> keyEvents = new TreeMap<>();
    final TreeMap<Long, Duration> leases = new TreeMap<>();
    final TreeMap<Long, Long> grantIndexes = new TreeMap<>();
    long revision = 1;
    long compacted = -1;

    private TreeMap<Bytes, KeyValue> working = new TreeMap<>();
    private List<KeyEvent> made = new ArrayList<>();

    ReferenceStore() {
        states.put(1L, new TreeMap<>());
    }

    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1L;
        final transient Failure failure;

        Refusal(Failure failure) {
            this.failure = failure;
        }
    }

    private boolean isLookingAtPuts;

    CommandResult apply(long term, long index, Command command) {
        begin();
        try {
            var commandResult = tryApply(term, index, command);
            end();
            return commandResult;
        } catch (Refusal refusal) {
            return new CommandResult.Failed(revision, refusal.failure);
        }
    }

    private void begin() {
        working = new TreeMap<>(states.getOrDefault(revision, new TreeMap<>()));
        made = new ArrayList<>();
    }

    private void end() {
        if (made.isEmpty()) {
            return;
        }
        var before = states.getOrDefault(revision, new TreeMap<>());
        revision++;
        states.put(revision, working);
        var seen = new TreeSet<Bytes>();
        var kept = new ArrayList<KeyEvent>();
        for (KeyEvent keyEvent : made.reversed()) {
            var key = keyEvent.pair().key();
            if (seen.add(key)) {
                kept.addFirst(new KeyEvent(keyEvent.isDelete(), keyEvent.pair(), before.get(key)));
            }
        }
        keyEvents.put(revision, kept);
    }

    private CommandResult tryApply(long term, long index, Command command) throws Refusal {
        return switch (command) {
            case Command.Put put -> put(put);
            case Command.DeleteRange delete -> delete(delete);
            case Command.Transaction transaction -> {
                long before = revision;
                var pre = states.getOrDefault(before, new TreeMap<>());
                boolean holds = transaction.keyConditions().stream().allMatch(keyCondition -> holds(keyCondition, pre));
                var chosen = holds ? transaction.success() : transaction.failure();
                lookAtPuts(chosen, pre);
                var commandResults = run(chosen, pre);
                yield new CommandResult.Transaction(now(), holds, commandResults);
            }
            case Command.Compact compact -> {
                refuseIf(compact.revision() <= compacted, Failure.COMPACTED);
                refuseIf(compact.revision() > revision, Failure.FUTURE_REVISION);
                compacted = compact.revision();
                states.headMap(compacted).clear();
                yield new CommandResult.Compacted(revision);
            }
            case Command.GrantLease grant -> {
                refuseIf(leases.containsKey(grant.id()), Failure.LEASE_EXISTS);
                leases.put(grant.id(), grant.ttl());
                grantIndexes.put(grant.id(), index);
                yield new CommandResult.LeaseGranted(revision, grant.id(), grant.ttl());
            }
            case Command.RevokeLease revoke -> {
                refuseIf(!leases.containsKey(revoke.id()), Failure.LEASE_NOT_FOUND);
                dropLease(revoke.id());
                yield new CommandResult.LeaseRevoked(now());
            }
            case Command.ExpireLeases expire -> {
                for (long id : expire.ids()) {
                    boolean isCurrent = expire.leaderTerm() >= term && leases.containsKey(id);
                    if (isCurrent && grantIndexes.getOrDefault(id, 0L) <= expire.asOfIndex()) {
                        dropLease(id);
                        end();
                        begin();
                    }
                }
                yield new CommandResult.Done(revision);
            }
            case Command.CheckState _, Command.RaiseFeatureLevel _ -> new CommandResult.Done(revision);
            case Command.RaiseAlarm _,
                    Command.ClearAlarm _,
                    Command.ModuleRequest _,
                    Command.Batch _,
                    Command.Authenticated _,
                    Command.Audited _,
                    Command.RecordAudit _,
                    Command.MoveLeader _,
                    Command.AcceptClockJump _,
                    SiteChange _,
                    AuthChange _,
                    MembershipChange _ -> throw new IllegalArgumentException("no command of the keyspace: " + command);
        };
    }

    private void dropLease(long id) {
        leases.remove(id);
        for (KeyValue pair : List.copyOf(working.values())) {
            if (pair.lease() == id) {
                remove(pair.key());
            }
        }
    }

    /// etcd checks all puts of a transaction before any read, and keys before leases.
    private void lookAtPuts(List<KeyOperation> keyOperations, TreeMap<Bytes, KeyValue> pre) throws Refusal {
        isLookingAtPuts = true;
        try {
            run(keyOperations, pre);
        } finally {
            isLookingAtPuts = false;
            begin();
        }
    }

    private List<CommandResult> run(List<KeyOperation> keyOperations, TreeMap<Bytes, KeyValue> pre) throws Refusal {
        var commandResults = new ArrayList<CommandResult>();
        for (KeyOperation keyOperation : keyOperations) {
            commandResults.add(
                    switch (keyOperation) {
                        case Command.Put put -> put(put);
                        case Command.DeleteRange delete -> delete(delete);
                        case RangeQuery query -> rangeInside(query);
                        case Command.Transaction nested -> {
                            boolean holds =
                                    nested.keyConditions().stream().allMatch(keyCondition -> holds(keyCondition, pre));
                            yield new CommandResult.Transaction(
                                    0, holds, run(holds ? nested.success() : nested.failure(), pre));
                        }
                    });
        }
        return commandResults;
    }

    private CommandResult rangeInside(RangeQuery query) throws Refusal {
        if (isLookingAtPuts) {
            return new CommandResult.Done(now());
        }
        refuseIf(query.revision() > revision, Failure.FUTURE_REVISION);
        refuseIf(query.revision() > 0 && query.revision() < compacted, Failure.COMPACTED);
        var state = query.revision() <= 0 ? working : states.getOrDefault(query.revision(), new TreeMap<>());
        return read(query, state, now());
    }

    private CommandResult put(Command.Put put) throws Refusal {
        boolean isMissed = !working.containsKey(put.key()) && (put.keepValue() || put.keepLease());
        refuseIf(isLookingAtPuts && isMissed, Failure.KEY_NOT_FOUND);
        refuseIf(put.lease() != 0 && !leases.containsKey(put.lease()), Failure.LEASE_NOT_FOUND);
        var old = working.get(put.key());
        refuseIf(isMissed, Failure.KEY_NOT_FOUND);
        long at = revision + 1;
        var pair = new KeyValue(
                put.key(),
                old == null ? at : old.createRevision(),
                at,
                old == null ? 1 : old.version() + 1,
                old != null && put.keepValue() ? old.value() : put.value(),
                old != null && put.keepLease() ? old.lease() : put.lease());
        working.put(put.key(), pair);
        made.add(new KeyEvent(false, pair, null));
        return new CommandResult.Put(now(), put.returnPrevious() ? old : null);
    }

    private CommandResult delete(Command.DeleteRange delete) {
        var doomed = working.values().stream()
                .filter(pair -> delete.range().contains(pair.key()))
                .toList();
        doomed.forEach(pair -> remove(pair.key()));
        return new CommandResult.Deleted(now(), doomed.size(), delete.returnPrevious() ? doomed : List.of());
    }

    private void remove(Bytes key) {
        working.remove(key);
        made.add(new KeyEvent(true, new KeyValue(key, 0, revision + 1, 0, Bytes.EMPTY, 0), null));
    }

    private long now() {
        return made.isEmpty() ? revision : revision + 1;
    }

    CommandResult range(RangeQuery query) {
        if (query.revision() > revision) {
            return new CommandResult.Failed(revision, Failure.FUTURE_REVISION);
        }
        if (query.revision() > 0 && query.revision() < compacted) {
            return new CommandResult.Failed(revision, Failure.COMPACTED);
        }
        long at = query.revision() <= 0 ? revision : query.revision();
        return read(query, states.getOrDefault(at, new TreeMap<>()), revision);
    }

    private static CommandResult read(RangeQuery query, TreeMap<Bytes, KeyValue> state, long header) {
        var all = state.values().stream()
                .filter(pair -> query.range().contains(pair.key()))
                .toList();
        if (query.countOnly()) {
            return new CommandResult.Range(header, List.of(), all.size(), false);
        }
        var sorted = new ArrayList<>(all.stream()
                .filter(pair -> query.minModRevision() == 0 || pair.modRevision() >= query.minModRevision())
                .filter(pair -> query.maxModRevision() == 0 || pair.modRevision() <= query.maxModRevision())
                .filter(pair -> query.minCreateRevision() == 0 || pair.createRevision() >= query.minCreateRevision())
                .filter(pair -> query.maxCreateRevision() == 0 || pair.createRevision() <= query.maxCreateRevision())
                .toList());
        Comparator<KeyValue> order = switch (query.target()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparing(KeyValue::version);
            case CREATE -> Comparator.comparing(KeyValue::createRevision);
            case MOD -> Comparator.comparing(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
        sorted.sort(query.order() == RangeQuery.Order.DESCEND ? order.reversed() : order);
        boolean hasMore = query.limit() > 0 && query.limit() < sorted.size();
        var cut = hasMore ? sorted.subList(0, (int) query.limit()) : sorted;
        var pairs = cut.stream()
                .map(pair -> query.keysOnly() ? RangeReader.withValue(pair, Bytes.EMPTY) : pair)
                .toList();
        return new CommandResult.Range(header, pairs, all.size(), hasMore);
    }

    private static boolean holds(KeyCondition keyCondition, TreeMap<Bytes, KeyValue> state) {
        var pairs = state.values().stream()
                .filter(pair -> keyCondition.range().contains(pair.key()))
                .toList();
        if (pairs.isEmpty()) {
            return keyCondition.target() != KeyCondition.Target.VALUE && holds(keyCondition, (KeyValue) null);
        }
        return pairs.stream().allMatch(pair -> holds(keyCondition, pair));
    }

    private static boolean holds(KeyCondition keyCondition, @Nullable KeyValue pair) {
        int order = switch (keyCondition.target()) {
            case VERSION -> Long.compare(pair == null ? 0 : pair.version(), keyCondition.number());
            case CREATE -> Long.compare(pair == null ? 0 : pair.createRevision(), keyCondition.number());
            case MOD -> Long.compare(pair == null ? 0 : pair.modRevision(), keyCondition.number());
            case LEASE -> Long.compare(pair == null ? 0 : pair.lease(), keyCondition.number());
            case VALUE -> pair == null ? 0 : pair.value().compareTo(keyCondition.value());
        };
        return switch (keyCondition.relation()) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
        };
    }

    private static void refuseIf(boolean condition, Failure failure) throws Refusal {
        if (condition) {
            throw new Refusal(failure);
        }
    }
}
