package io.althing.feature.transactions.state;

import static io.althing.feature.transactions.state.TransactionTables.BY_AGE;
import static io.althing.feature.transactions.state.TransactionTables.BY_STATE;
import static io.althing.feature.transactions.state.TransactionTables.ENDED;
import static io.althing.feature.transactions.state.TransactionTables.QUICK_OPEN;
import static io.althing.feature.transactions.state.TransactionTables.STUCK;
import static io.althing.feature.transactions.state.TransactionTables.TRANSACTIONS;

import io.althing.feature.transactions.state.TransactionReader.Listed;
import io.althing.feature.transactions.state.TransactionTables.ByAge;
import io.althing.feature.transactions.state.TransactionTables.ByState;
import io.althing.feature.transactions.state.TransactionTables.Timed;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.platform.state.Row;
import io.althing.platform.state.Slice;
import io.althing.store.module.KeyspaceView;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Lists the transactions that have their details, for the methods of [TransactionReader].
///
/// [QuickTransactions] have no entries in the indexes. Each list computes the entries that they
/// would have, and merges these into its index. A page token therefore stays valid when a
/// transaction moves to another table.
record TransactionLists(KeyspaceView keys, TransactionReader reader) {

    Stream<String> ids(String prefix) {
        return TRANSACTIONS
                .startingWith(prefix)
                .scanWith(keys, List.of(quickIds(prefix)))
                .map(Row::key);
    }

    /// Reads the keys of all quick transactions that have details. Their number is limited by
    /// [TransactionsModule#OVER_MAX].
    private Stream<String> quickIds(String prefix) {
        return Stream.concat(keysOf(QUICK_OPEN.all()), keysOf(QuickTransactions.detailed(keys)))
                .map(ByAge::transaction)
                .filter(id -> id.startsWith(prefix))
                .sorted();
    }

    private Stream<ByAge> keysOf(Slice<ByAge, ?> rows) {
        return rows.scan(keys).map(Row::key);
    }

    Listed byId(
            @Nullable TransactionState state,
            boolean isStuck,
            String token,
            int limit,
            Predicate<Transaction> mayRead) {
        var page = new Request(token, limit, mayRead, each -> state == null || each.state() == state);
        if (isStuck) {
            return list(STUCK.all(), List.of(), id -> id, page);
        }
        var listedUnder = state == null ? null : TransactionTables.listedUnder(state);
        if (listedUnder == null) {
            return list(TRANSACTIONS.all(), List.of(quickIds("")), id -> id, page);
        }
        Stream<ByState> open = keysOf(QUICK_OPEN.all())
                .map(ByAge::transaction)
                .sorted()
                .map(id -> new ByState(TransactionState.ACTIVE, id));
        return list(BY_STATE.where(listedUnder), List.of(open), ByState::transaction, page);
    }

    Listed newestFirst(@Nullable TransactionState state, String token, int limit, Predicate<Transaction> mayRead) {
        boolean hasCommits = state == null || state == TransactionState.COMMITTED;
        Stream<ByAge> ended = hasCommits ? keysOf(QuickTransactions.detailed(keys)) : Stream.empty();
        var page = new Request(token, limit, mayRead, each -> state == null || each.state() == state);
        return list(BY_AGE.all(), List.of(keysOf(QUICK_OPEN.all()), ended), ByAge::transaction, page);
    }

    Listed endedSince(long millis, String token, int limit, Predicate<Transaction> mayRead) {
        long issuedMillis = Math.max(millis, QuickTransactions.END_MILLIS) - QuickTransactions.END_MILLIS;
        Stream<Timed> quick = keysOf(QuickTransactions.detailed(keys).through(Long.MAX_VALUE - issuedMillis))
                .map(key -> new Timed(Math.max(millis, QuickTransactions.millisOf(key)), key.transaction()))
                .sorted(Comparator.comparingLong(Timed::dueMillis).thenComparing(Timed::transaction));
        var page = new Request(token, limit, mayRead, each -> each.endedMillis() >= millis);
        return list(ENDED.all().from(millis), List.of(quick), Timed::transaction, page);
    }

    private record Request(String token, int limit, Predicate<Transaction> mayRead, Predicate<Transaction> matches) {}

    private <K, V> Listed list(Slice<K, V> index, List<Stream<K>> quick, Function<K, String> idOf, Request request) {
        Function<Row<K, V>, Transaction> read = row -> Objects.requireNonNull(reader.find(idOf.apply(row.key())));
        var page = index.afterToken(keys, request.token())
                .pageWith(
                        keys,
                        quick,
                        request.limit(),
                        row -> request.mayRead().test(read.apply(row)),
                        row -> request.matches().test(read.apply(row)));
        return new Listed(page.rows().stream().map(read).toList(), page.token());
    }
}
