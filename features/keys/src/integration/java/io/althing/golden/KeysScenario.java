package io.althing.golden;

import io.althing.feature.keys.state.KeyName;
import io.althing.feature.keys.state.KeysModule;
import io.althing.feature.keys.state.KeysOperation;
import io.althing.feature.keys.state.KeysResponse;
import io.althing.feature.keys.state.KeysTables;
import io.althing.feature.keys.state.MapChange;
import io.althing.feature.keys.state.RangeMove;
import io.althing.feature.keys.state.ReadSet;
import io.althing.feature.keys.state.ShardWrite;
import io.althing.feature.keys.state.TxId;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import java.util.List;

/// Every operation and table of the feature `keys`.

record KeysScenario(Recording log) {
    private static final Bytes A = Bytes.utf8("transacted/a");
    private static final Bytes B = Bytes.utf8("transacted/b");
    private static final Bytes VALUE = Bytes.utf8("value");
    private static final long DEADLINE_MILLIS = 110_000;

    void run() {
        ordinary();
        administer(new MapChange.JoinMap(7, "here"));
        administer(new MapChange.AddCluster(7, "here", List.of("here.example.com:2379")));
        administer(new MapChange.AddCluster(7, "there", List.of("there.example.com:2379")));
        RangeMove first = begin(Bytes.EMPTY, null, "here");
        var moved = new MapChange.MovedKey(new ShardWrite(Bytes.utf8("transacted/moved"), VALUE), 4, 2);
        administer(new MapChange.AcceptSlice(first, List.of(moved), new KeysTables.Clock(4, 2)));
        administer(new MapChange.EndMove(first));
        sharded();
        RangeMove second = begin(moved.write().key(), Bytes.utf8("transacted/n"), "there");
        administer(new MapChange.ReleaseSlice(second));
        administer(new MapChange.DropSlice(second));
        write(new KeysOperation.CleanUp());
    }

    private ModuleResponse write(KeysOperation operation) {
        return log.write(KeysModule.MACHINE, operation).response();
    }

    private ModuleResponse administer(MapChange change) {
        return write(new KeysOperation.Administer(change));
    }

    private RangeMove begin(Bytes from, Bytes to, String target) {
        return ((KeysResponse.Moving) administer(new MapChange.BeginMove(new RangeMove(0, from, to, "", target))))
                .move();
    }

    private TxId id(long number) {
        return new TxId(log.member.clusterClock().millis() + DEADLINE_MILLIS, number);
    }

    private long timestamp() {
        return ((KeysResponse.Timestamp) write(new KeysOperation.NextTimestamp())).value();
    }

    private void ordinary() {
        TxId holder = id(1);
        TxId victim = id(2);
        write(new KeysOperation.TakeLock(holder, new KeyName(false, A), "ann", "transfer"));
        write(new KeysOperation.TakeLock(victim, new KeyName(false, B), "ann", ""));
        write(new KeysOperation.TakeLock(holder, new KeyName(false, B), "ann", "transfer"));
        write(new KeysOperation.TakeLock(victim, new KeyName(false, A), "ann", ""));
        write(new KeysOperation.TakeLock(id(3), new KeyName(false, A), "bob", ""));
        write(new KeysOperation.TakeLock(id(4), new KeyName(false, A), "bob", ""));
        var reads = new ReadSet(List.of(new ReadSet.Point(A, 0)), List.of(new ReadSet.Span(A, B, 0)));
        write(new KeysOperation.CommitOrdinary(
                holder, "ann", log.member.store().revision(), reads, List.of(A), List.of(B), 17));
        log.writeRefused(KeysModule.MACHINE.command(
                new KeysOperation.CommitOrdinary(id(5), "ann", 0, reads, List.of(A), List.of(), 0)));
        write(new KeysOperation.RollBack(id(6), "ann"));
        write(new KeysOperation.CountConflicts(List.of(new KeysOperation.Conflicts(new KeyName(false, A), 2))));
    }

    private void sharded() {
        write(new KeysOperation.Observe(timestamp() + 2));
        write(new KeysOperation.CommitInOneStep(
                id(10), "ann", timestamp(), ReadSet.NONE, List.of(new ShardWrite(A, VALUE), new ShardWrite(B, VALUE))));
        TxId primary = id(11);
        TxId secondary = id(12);
        long snapshot = timestamp();
        write(new KeysOperation.Prewrite(primary, snapshot, "here", List.of(new ShardWrite(A, null))));
        write(new KeysOperation.Prewrite(secondary, snapshot, "there", List.of(new ShardWrite(B, A))));
        write(new KeysOperation.Prewrite(id(13), snapshot, "there", List.of(new ShardWrite(VALUE, A))));
        write(new KeysOperation.ValidateReads(
                primary, snapshot, timestamp(), new ReadSet(List.of(), List.of(new ReadSet.Span(A, B, 0)))));
        write(new KeysOperation.CommitPrimary(primary, timestamp()));
        write(new KeysOperation.FinishSecondaries(secondary, timestamp()));
        write(new KeysOperation.ForgetDecision(secondary));
    }
}
