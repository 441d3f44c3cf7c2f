package io.althing.simulation.workload;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// Generates random requests, with conditions on values that clients have read. It works on real
/// clusters too. Not thread-safe.
public final class RequestGenerator {
    /// The number of kinds of requests. The argument `what` of [#command] and [#query] selects one,
    /// and must be below this number.
    public static final int KINDS = 18;

    private static final int WRITES = 12;
    private static final KeyRange EVERYTHING = new KeyRange(Bytes.EMPTY, null);

    private final int keys;
    private final int valueBytes;
    private final LongSupplier observedRevision;

    /// The latest known value of each key, used for conditions.
    private final Map<Bytes, KeyValue> seen = new HashMap<>();

    private int written;

    /// Creates a generator.
    ///
    /// @param valueBytes the number of padding bytes in each value
    /// @param observedRevision supplies a revision that is known to exist; compactions never go
    ///     beyond it
    public RequestGenerator(int keys, int valueBytes, LongSupplier observedRevision) {
        this.keys = keys;
        this.valueBytes = valueBytes;
        this.observedRevision = observedRevision;
    }

    public static boolean isWrite(int what) {
        return what < WRITES;
    }

    /// Returns whether this kind of request is a local read, which one member answers from its own
    /// state.
    public static boolean isLocal(int what) {
        return what == KINDS - 1;
    }

    /// Generates a write of the kind `what`.
    ///
    /// @param values a list to which the values that the command may write are added
    public Command command(int what, RandomGenerator random, List<String> values) {
        Bytes key = key(random);
        return switch (what) {
            case 0, 1, 2, 3 -> put(key, values);
            case 4 -> new Command.DeleteRange(KeyRange.single(key), true);
            case 5, 6 -> ifSeen(key, KeyCondition.Target.VALUE, List.of(put(key, values)), List.of(get(key)));
            case 7 -> ifSeen(key, KeyCondition.Target.MOD, List.of(put(key, values)), List.of(get(key)));
            case 8, 9 -> several(random, key, values);
            case 10 -> {
                Bytes other = another(key);
                Command.Transaction inner =
                        ifSeen(other, KeyCondition.Target.MOD, List.of(put(other, values)), List.of(get(other)));
                yield ifSeen(key, KeyCondition.Target.VERSION, List.of(inner, get(key)), List.of(put(key, values)));
            }
            default ->
                new Command.Compact(
                        Math.max(1, observedRevision.getAsLong() - random.nextInt(40)), Command.Compact.ALL_KEYSPACES);
        };
    }

    public RangeQuery query(int what, RandomGenerator random) {
        return switch (what) {
            case 12 -> get(key(random));
            case 13 -> at(EVERYTHING, Math.max(1, observedRevision.getAsLong() - random.nextInt(50) + 2));
            case 14 -> at(KeyRange.single(key(random)), Math.max(1, observedRevision.getAsLong() - random.nextInt(20)));
            default -> RangeQuery.of(EVERYTHING);
        };
    }

    private Bytes key(RandomGenerator random) {
        return Bytes.utf8("k" + random.nextInt(keys));
    }

    private Bytes another(Bytes key) {
        int number = Integer.parseInt(key.toString().substring(1));
        return Bytes.utf8("k" + (number + 1) % keys);
    }

    private Command.Put put(Bytes key, List<String> values) {
        String value = "v" + ++written + ".".repeat(valueBytes);
        values.add(value);
        return new Command.Put(key, Bytes.utf8(value), 0, true, false, false);
    }

    private static RangeQuery get(Bytes key) {
        return RangeQuery.of(KeyRange.single(key));
    }

    private static RangeQuery at(KeyRange range, long revision) {
        return new RangeQuery(
                range, 0, revision, RangeQuery.Order.NONE, RangeQuery.Target.KEY, false, false, 0, 0, 0, 0);
    }

    /// Writes two keys, one of them perhaps twice, and reads a third in one transaction.
    private Command.Transaction several(RandomGenerator random, Bytes key, List<String> values) {
        Bytes other = another(key);
        Bytes third = key(random);
        List<KeyOperation> keyOperations = new ArrayList<>(List.of(put(key, values), put(other, values)));
        if (!third.equals(key) && !third.equals(other)) {
            keyOperations.addFirst(get(third));
        }
        if (random.nextInt(6) == 0) {
            // Write the same key a second time in this transaction. The value of the first write must never be
            // visible.
            keyOperations.add(new Command.Transaction(List.of(), List.of(put(key, values)), List.of()));
        }
        return new Command.Transaction(List.of(), keyOperations, List.of());
    }

    /// Returns a transaction that runs `success` if the key is unchanged since it was last read,
    /// and `failure` otherwise.
    private Command.Transaction ifSeen(
            Bytes key, KeyCondition.Target target, List<KeyOperation> success, List<KeyOperation> failure) {
        KeyValue before = seen.get(key);
        long number = before == null
                ? 0
                : switch (target) {
                    case MOD -> before.modRevision();
                    case VERSION -> before.version();
                    default -> 0;
                };
        Bytes value = before == null ? Bytes.EMPTY : before.value();
        KeyCondition keyCondition =
                new KeyCondition(KeyRange.single(key), target, KeyCondition.Relation.EQUAL, number, value);
        return new Command.Transaction(List.of(keyCondition), success, failure);
    }

    /// Returns a copy of the transaction that writes new values, so that its effect can be
    /// distinguished from the original's.
    public Command withFreshValues(Command.Transaction guarded, List<String> values) {
        return (Command) fresh(guarded, values);
    }

    private KeyOperation fresh(KeyOperation keyOperation, List<String> values) {
        return switch (keyOperation) {
            case Command.Put put -> put(put.key(), values);
            case Command.Transaction(var keyConditions, var success, var failure) ->
                new Command.Transaction(
                        keyConditions,
                        success.stream().map(each -> fresh(each, values)).toList(),
                        failure.stream().map(each -> fresh(each, values)).toList());
            default -> keyOperation;
        };
    }

    /// Remembers the values of a response for later conditions.
    public void remember(CommandResult commandResult) {
        if (commandResult instanceof CommandResult.Range range) {
            range.pairs().forEach(pair -> seen.put(pair.key(), pair));
        } else if (commandResult instanceof CommandResult.Transaction transaction) {
            transaction.commandResults().forEach(this::remember);
        }
    }
}
