package io.althing.store;

import static io.althing.store.StoreFixture.all;
import static io.althing.store.StoreFixture.always;
import static io.althing.store.StoreFixture.atRevision;
import static io.althing.store.StoreFixture.deleteOf;
import static io.althing.store.StoreFixture.putOf;
import static io.althing.store.StoreFixture.single;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.GrantedLease;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyCondition.Relation;
import io.althing.store.command.KeyCondition.Target;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Edge cases of etcd's keyspace that implementations get wrong.
class EtcdEdgeCasesTest {
    private final StoreFixture storeFixture = new StoreFixture();

    @Test
    void anEmptyStoreHasRevisionOneAndTheFirstPutMakesTwo() {
        assertThat(storeFixture.range(all())).isEqualTo(new CommandResult.Range(1, List.of(), 0, false));
        assertThat(storeFixture.put("a", "x")).isEqualTo(new CommandResult.Put(2, null));
    }

    @Test
    void deletingNothingLeavesTheRevision() {
        storeFixture.put("a", "x");
        assertThat(storeFixture.delete("absent")).isEqualTo(new CommandResult.Deleted(2, 0, List.of()));
        assertThat(storeFixture.store.revision()).isEqualTo(2);
    }

    @Test
    void aTransactionMakesOneRevisionForAllItsWrites() {
        var commandResult = storeFixture.apply(always(putOf("a", "1"), deleteOf("absent"), putOf("b", "2")));
        assertThat(commandResult)
                .isEqualTo(new CommandResult.Transaction(
                        2,
                        true,
                        List.of(
                                new CommandResult.Put(2, null),
                                new CommandResult.Deleted(2, 0, List.of()),
                                new CommandResult.Put(2, null))));
        assertThat(storeFixture.range(all()).pairs())
                .extracting(KeyValue::modRevision)
                .containsExactly(2L, 2L);
    }

    @Test
    void aRangeInATransactionSeesTheWritesBeforeItAndNotThoseAfter() {
        storeFixture.put("a", "old");
        var read = RangeQuery.of(single("a"));
        var result = (CommandResult.Transaction) storeFixture.apply(always(read, putOf("a", "new"), read));
        var before = (CommandResult.Range) result.commandResults().getFirst();
        var after = (CommandResult.Range) result.commandResults().getLast();
        assertThat(before.revision()).isEqualTo(2);
        assertThat(before.pairs()).extracting(pair -> pair.value().toString()).containsExactly("old");
        assertThat(after.revision()).isEqualTo(3);
        assertThat(after.pairs()).extracting(pair -> pair.value().toString()).containsExactly("new");
    }

    @Test
    void aTransactionThatOnlyReadsNeedsNoLogAndReadsOneState() {
        storeFixture.put("a", "1");
        storeFixture.put("a", "2");
        storeFixture.apply(new Command.Compact(3));
        var isThere = new KeyCondition(single("a"), Target.VERSION, Relation.EQUAL, 2, Bytes.EMPTY);
        var now = RangeQuery.of(single("a"));
        var tooEarly = atRevision(single("a"), 2);
        var transaction = new Command.Transaction(List.of(isThere), List.of(now, now), List.of(tooEarly));
        assertThat(transaction.isReadOnly()).isTrue();
        var result = (CommandResult.Transaction) storeFixture.store.read(transaction);
        assertThat(result.isSucceeded()).isTrue();
        assertThat(result.revision()).isEqualTo(3);
        assertThat(result.commandResults())
                .hasSize(2)
                .allSatisfy(
                        each -> assertThat(((CommandResult.Range) each).pairs()).hasSize(1));
        assertThat(storeFixture.store.read(always(now, tooEarly)))
                .isEqualTo(new CommandResult.Failed(3, Failure.COMPACTED));
        assertThat(always(now, always()).isReadOnly()).isFalse();
        assertThat(always(now, putOf("a", "3")).isReadOnly()).isFalse();
    }

    @Test
    void aMissingKeyComparesAsZeroButHasNoValueAtAll() {
        assertThat(holds(single("a"), Target.VALUE, Relation.NOT_EQUAL, 0, "x")).isFalse();
        assertThat(holds(single("a"), Target.VALUE, Relation.EQUAL, 0, "")).isFalse();
        for (Target target : List.of(Target.VERSION, Target.CREATE, Target.MOD, Target.LEASE)) {
            assertThat(holds(single("a"), target, Relation.EQUAL, 0, ""))
                    .as(target.name())
                    .isTrue();
        }
    }

    @Test
    void aCompareOfARangeMustHoldForEveryKey() {
        assertThat(holds(all(), Target.CREATE, Relation.EQUAL, 0, "")).isTrue();
        storeFixture.put("a", "x");
        assertThat(holds(all(), Target.CREATE, Relation.EQUAL, 0, "")).isFalse();
        storeFixture.put("b", "y");
        assertThat(holds(all(), Target.VALUE, Relation.LESS, 0, "z")).isTrue();
        assertThat(holds(all(), Target.VALUE, Relation.EQUAL, 0, "x")).isFalse();
    }

    @Test
    void comparesOfNestedTransactionsSeeTheStateBeforeTheOuterOne() {
        var nested = new Command.Transaction(
                List.of(new KeyCondition(single("a"), Target.CREATE, Relation.EQUAL, 0, Bytes.EMPTY)),
                List.of(putOf("was absent", "")),
                List.of(putOf("was present", "")));
        var result = (CommandResult.Transaction) storeFixture.apply(always(putOf("a", "x"), nested));
        assertThat(result.commandResults().getLast())
                .isEqualTo(new CommandResult.Transaction(0, true, List.of(new CommandResult.Put(2, null))));
    }

    @Test
    void keepingTheLeaseOfAMissingKeyFailsTheWholeTransaction() {
        var commandResult = storeFixture.apply(always(putOf("a", "x"), StoreFixture.keepLease("missing", "y")));
        assertThat(commandResult).isEqualTo(new CommandResult.Failed(1, Failure.KEY_NOT_FOUND));
        assertThat(storeFixture.range(all()).count()).isZero();
    }

    @Test
    void keepingDependsOnEarlierWritesOfTheTransaction() {
        storeFixture.put("a", "x");
        assertThat(storeFixture.apply(always(deleteOf("a"), StoreFixture.keepLease("a", "y"))))
                .isEqualTo(new CommandResult.Failed(2, Failure.KEY_NOT_FOUND));
        assertThat(storeFixture.apply(always(putOf("b", "1"), always(StoreFixture.keepLease("b", "2")))))
                .isInstanceOf(CommandResult.Transaction.class);
    }

    @Test
    void anUnknownLeaseOrARevisionOutOfReachFailsTheWholeTransaction() {
        storeFixture.put("a", "x");
        storeFixture.put("a", "y");
        storeFixture.apply(new Command.Compact(3));
        var unknownLease = new Command.Put(Bytes.utf8("b"), Bytes.EMPTY, 9, false, false, false);
        assertThat(storeFixture.apply(always(putOf("c", ""), unknownLease)))
                .isEqualTo(new CommandResult.Failed(3, Failure.LEASE_NOT_FOUND));
        assertThat(storeFixture.apply(always(putOf("c", ""), StoreFixture.atRevision(all(), 2))))
                .isEqualTo(new CommandResult.Failed(3, Failure.COMPACTED));
        assertThat(storeFixture.apply(always(putOf("c", ""), StoreFixture.atRevision(all(), 4))))
                .isEqualTo(new CommandResult.Failed(3, Failure.FUTURE_REVISION));
        assertThat(storeFixture.range(single("c")).count()).isZero();
    }

    @Test
    void aPutWithoutLeaseDetachesAndAPutThatKeepsItDoesNot() {
        storeFixture.apply(Command.GrantLease.ofSeconds(7, 60));
        storeFixture.put("free", "1", 7);
        storeFixture.put("bound", "1", 7);
        storeFixture.put("free", "2");
        storeFixture.apply(StoreFixture.keepLease("bound", "2"));
        assertThat(storeFixture.store.leaseKeys(7)).containsExactly(Bytes.utf8("bound"));
        assertThat(storeFixture.apply(new Command.RevokeLease(7))).isEqualTo(new CommandResult.LeaseRevoked(6));
        assertThat(storeFixture.range(all()).pairs())
                .extracting(pair -> pair.key().toString())
                .containsExactly("free");
        assertThat(storeFixture.store.lease(7)).isNull();
    }

    @Test
    void revokingALeaseWithoutKeysLeavesTheRevision() {
        storeFixture.apply(Command.GrantLease.ofSeconds(7, 60));
        assertThat(storeFixture.apply(Command.GrantLease.ofSeconds(7, 5)))
                .isEqualTo(new CommandResult.Failed(1, Failure.LEASE_EXISTS));
        assertThat(storeFixture.apply(new Command.RevokeLease(7))).isEqualTo(new CommandResult.LeaseRevoked(1));
        assertThat(storeFixture.apply(new Command.RevokeLease(7)))
                .isEqualTo(new CommandResult.Failed(1, Failure.LEASE_NOT_FOUND));
    }

    @Test
    void expiryIsIgnoredFromADeposedLeaderAndForALeaseGrantedAgain() {
        var store = storeFixture.store;
        store.apply(4, 1, List.of(Command.GrantLease.ofSeconds(7, 60), Command.GrantLease.ofSeconds(8, 60)));
        store.apply(4, 2, List.of(new Command.ExpireLeases(3, 1, List.of(7L, 8L))));
        store.apply(4, 3, List.of(new Command.RevokeLease(7), Command.GrantLease.ofSeconds(7, 60)));
        store.apply(4, 4, List.of(new Command.ExpireLeases(4, 2, List.of(7L, 8L, 99L))));
        store.publish();
        assertThat(store.leases()).containsExactly(GrantedLease.ofSeconds(7, 60));
    }

    @Test
    void eachExpiredLeaseHasItsOwnRevision() {
        storeFixture.apply(Command.GrantLease.ofSeconds(7, 60));
        storeFixture.apply(Command.GrantLease.ofSeconds(8, 60));
        storeFixture.put("a", "", 7);
        storeFixture.put("b", "", 8);
        assertThat(storeFixture.apply(new Command.ExpireLeases(1, List.of(7L, 8L))))
                .isEqualTo(new CommandResult.Done(5));
    }

    @Test
    void theLimitAppliesAfterTheFilterAndTheCountIgnoresBoth() {
        for (int i = 0; i < 5; i++) {
            storeFixture.put("k" + i, "");
        }
        var query = new RangeQuery(all(), 2, 0, RangeQuery.Order.NONE, RangeQuery.Target.KEY, false, false, 4, 0, 0, 0);
        var range = (CommandResult.Range) storeFixture.store.range(query);
        assertThat(range.pairs()).extracting(pair -> pair.key().toString()).containsExactly("k2", "k3");
        assertThat(range.count()).isEqualTo(5);
        assertThat(range.hasMore()).isTrue();
    }

    @Test
    void readsAtTheCompactedRevisionSucceedAndBelowItFail() {
        storeFixture.put("a", "2");
        storeFixture.put("a", "3");
        storeFixture.put("a", "4");
        storeFixture.apply(new Command.Compact(3));
        for (int round = 0; round < 2; round++) {
            assertThat(storeFixture.at("a", 2)).isEqualTo(new CommandResult.Failed(4, Failure.COMPACTED));
            var range = (CommandResult.Range) storeFixture.at("a", 3);
            assertThat(range.revision()).isEqualTo(4);
            assertThat(range.pairs())
                    .extracting(pair -> pair.value().toString())
                    .containsExactly("3");
            assertThat(storeFixture.at("a", 5)).isEqualTo(new CommandResult.Failed(4, Failure.FUTURE_REVISION));
            storeFixture.sweep();
        }
    }

    @Test
    void compactingTwiceOrAheadFailsAndZeroSucceedsOnceOnAFreshStore() {
        assertThat(storeFixture.apply(new Command.Compact(0))).isEqualTo(new CommandResult.Compacted(1));
        assertThat(storeFixture.apply(new Command.Compact(0)))
                .isEqualTo(new CommandResult.Failed(1, Failure.COMPACTED));
        storeFixture.put("a", "x");
        assertThat(storeFixture.apply(new Command.Compact(3)))
                .isEqualTo(new CommandResult.Failed(2, Failure.FUTURE_REVISION));
        assertThat(storeFixture.apply(new Command.Compact(2))).isEqualTo(new CommandResult.Compacted(2));
        assertThat(storeFixture.apply(new Command.Compact(2)))
                .isEqualTo(new CommandResult.Failed(2, Failure.COMPACTED));
    }

    @Test
    void anInterruptedCompactionDoesNotLowerTheRevision() {
        for (int i = 0; i < 3_000; i++) {
            storeFixture.put("a", "x" + i);
        }
        storeFixture.delete("a");
        storeFixture.apply(new Command.Compact(storeFixture.store.revision()));
        storeFixture.store.flush();
        assertThat(storeFixture.store.maintenance().compactStep()).isTrue();
        storeFixture.store.flush();
        storeFixture.home.crash(0);
        var again = Store.open(storeFixture.home.open());
        assertThat(again.revision()).isEqualTo(3_002);
        while (again.maintenance().compactStep()) {
            // To the end.
        }
        assertThat(again.range(RangeQuery.of(all()))).isEqualTo(new CommandResult.Range(3_002, List.of(), 0, false));
    }

    private boolean holds(KeyRange range, Target target, Relation relation, long number, String value) {
        var keyCondition = new KeyCondition(range, target, relation, number, Bytes.utf8(value));
        var commandResult = storeFixture.apply(new Command.Transaction(List.of(keyCondition), List.of(), List.of()));
        return ((CommandResult.Transaction) commandResult).isSucceeded();
    }
}
