package io.althing.feature.keys.simulation;

import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.ReadSet;
import io.althing.feature.keys.state.TxId;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Rolls a transaction back, and abandons two that hold a lock and wait for it.
final class KeysVisitor implements Visitor {

    @Override
    public void visit(Visit visit) {

        long dueMillis = visit.nowMillis() + 100_000;
        var name = new KeyName(false, Bytes.utf8(visit.name("account")));
        Stream.of(
                        new KeysOperation.TakeLock(new TxId(dueMillis, 1), name, "ann", "transfer"),
                        new KeysOperation.TakeLock(new TxId(dueMillis, 2), name, "ann", "transfer"),
                        new KeysOperation.RollBack(new TxId(dueMillis, 3), "ann"),
                        new KeysOperation.CountConflicts(List.of(new KeysOperation.Conflicts(name, 1))))
                .forEach(operation -> visit.write(KeysModule.MACHINE, operation));
    }

    /// Deletes one key for each row of the table of deletions, and counts conflicts on many keys.
    @Override
    public void fillLimitedTables(Visit visit) {
        // The hashes of these keys are 4,216 consecutive numbers.
        for (int first = -68; first < 68; first++) {
            byte high = (byte) first;
            List<Bytes> deletes = IntStream.range(0, 31)
                    .mapToObj(low -> Bytes.wrap(new byte[] {high, (byte) low}))
                    .toList();
            var transaction = new TxId(visit.nowMillis() + 100_000, 100 + first);
            visit.write(
                    KeysModule.MACHINE,
                    new KeysOperation.CommitOrdinary(
                            transaction, "ann", 0, new ReadSet(List.of(), List.of()), List.of(), deletes, 0));
        }
        for (int i = 0; i < 50; i++) {
            var name = new KeyName(false, Bytes.utf8("account-" + (900_000 + i)));
            visit.write(
                    KeysModule.MACHINE,
                    new KeysOperation.CountConflicts(List.of(new KeysOperation.Conflicts(name, 1))));
        }
    }
}
