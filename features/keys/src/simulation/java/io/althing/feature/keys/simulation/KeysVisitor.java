package io.althing.feature.keys.simulation;

import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.TxId;
import io.althing.simulation.workload.Visit;
import io.althing.simulation.workload.Visitor;
import io.althing.store.data.Bytes;
import java.util.List;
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
}
