package io.althing.fuzz.operations;

import io.althing.store.command.Command;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.WorkBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Sends each kind of request for a range to a prefix with many keys, in each state of their life.
final class KeyScenarios {
    private static final int KEYS = Integer.getInteger("althing.fuzz.keys", 100_000);

    /// The most reads that a transaction can have beside a write, with default flags.
    private static final int READS = 127;

    private static final int PASSING_STEPS = 3;
    private static final long LEASE = 7;
    private static final KeyRange PREFIX = KeyRange.prefix(Bytes.utf8("/prefix/"));
    private static final Command.Put WRITE = put(Bytes.utf8("other"), 0);
    private static final Command.DeleteRange DELETION = new Command.DeleteRange(PREFIX, false);

    private KeyScenarios() {}

    static Stream<CostScenario> all() {
        return Stream.of(
                scenario("present", meter -> {
                    fill(meter, KEYS, 0);
                    for (RangeQuery.Target target : RangeQuery.Target.values()) {
                        meter.measure("reads sorted by " + target, reads(_ -> first(PREFIX, 0, target)));
                    }
                    for (KeyCondition.Target target : List.of(KeyCondition.Target.MOD, KeyCondition.Target.VALUE)) {
                        var holds = new KeyCondition(PREFIX, target, KeyCondition.Relation.GREATER, 0, Bytes.EMPTY);
                        var conditions = Collections.nCopies(READS, holds);
                        meter.measure(
                                "conditions on " + target,
                                new Command.Transaction(conditions, List.of(WRITE), List.of()));
                    }
                    readAt(meter, "before the keys", 1);
                    meter.measure("deletion that returns the keys", new Command.DeleteRange(PREFIX, true));
                }),
                scenario("deleted beside a put", meter -> {
                    fill(meter, KEYS, 0);
                    meter.measure("deletion", new Command.Transaction(List.of(), List.of(DELETION, WRITE), List.of()));
                }),
                scenario("deleted", KeyScenarios::deleteAndCompact),
                scenario("deleted in the same entry", meter -> {
                    fill(meter, KEYS, 0);
                    long deleted = meter.store.revision() + 1;
                    meter.measure("deletion and reads", DELETION, reads(i -> first(KeyRange.single(key(i)), deleted)));
                }),
                scenario("with many versions", meter -> {
                    fill(meter, KEYS / 100, 0);
                    long first = meter.store.revision();
                    IntStream.range(0, 62).forEach(_ -> fill(meter, KEYS / 100, 0));
                    readAt(meter, "at the first version", first);
                }),
                scenario("on a lease", meter -> {
                    meter.measure("grant", new Command.GrantLease(LEASE, Duration.ofMinutes(1)));
                    fill(meter, Math.min(KEYS, WorkBudget.LEASE_KEYS_MAX), LEASE);
                    meter.measure("revocation", new Command.RevokeLease(LEASE));
                }));
    }

    private static CostScenario scenario(String state, Consumer<ApplyMeter> requests) {
        return new CostScenario("prefix " + state, List.of(), true, requests);
    }

    private static void deleteAndCompact(ApplyMeter meter) {
        fill(meter, KEYS, 0);
        long filled = meter.store.revision();
        meter.measure("deletion", DELETION);
        readAt(meter, "just after the deletion", filled + 1);
        meter.maintain();
        readAt(meter, "after the deletion", filled + 1);
        readAt(meter, "before the deletion", filled);
        meter.measure("put", WRITE);
        meter.measure("compaction", new Command.Compact(meter.store.revision()));
        // Until the engine has dropped the compacted deletions, an entry passes over them once. That
        // cannot be charged, because each member drops them at another time.
        meter.freeSteps = (long) PASSING_STEPS * KEYS;
        readAt(meter, "during the compaction", meter.store.revision());
        meter.maintain();
        readAt(meter, "after the compaction", meter.store.revision());
    }

    private static void fill(ApplyMeter meter, int keys, long lease) {
        for (int done = 0; done < keys; done += 100) {
            List<KeyOperation> puts = IntStream.range(done, done + 100)
                    .<KeyOperation>mapToObj(i -> put(key(i), lease))
                    .toList();
            var transaction = new Command.Transaction(List.of(), puts, List.of());
            meter.prepare(List.of(new Command.Authenticated(FuzzRun.NARROW_USER, transaction)));
            if (meter.store.maintenance().isIndexMaintenanceDue(false)) {
                meter.store.maintenance().maintainIndex(false);
            }
        }
    }

    /// The ranges differ, so that it does not help to remember the result of a read.
    private static void readAt(ApplyMeter meter, String when, long revision) {
        meter.measure("reads " + when, reads(i -> first(new KeyRange(key(READS - i), PREFIX.to()), revision)));
    }

    private static Command reads(IntFunction<RangeQuery> read) {
        var operations = new ArrayList<KeyOperation>(List.of(WRITE));
        IntStream.range(0, READS).mapToObj(read).forEach(operations::add);
        return new Command.Transaction(List.of(), operations, List.of());
    }

    private static RangeQuery first(KeyRange range, long revision) {
        return first(range, revision, RangeQuery.Target.KEY);
    }

    private static RangeQuery first(KeyRange range, long revision, RangeQuery.Target by) {
        return new RangeQuery(range, 1, revision, RangeQuery.Order.DESCEND, by, false, false, 0, 0, 0, 0);
    }

    private static Bytes key(int number) {
        return Bytes.utf8("/prefix/key-" + (10_000_000 + number));
    }

    private static Command.Put put(Bytes key, long lease) {
        return new Command.Put(key, Bytes.utf8("value"), lease, false, false, false);
    }
}
