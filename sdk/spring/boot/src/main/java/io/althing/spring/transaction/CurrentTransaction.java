package io.althing.spring.transaction;

import io.althing.client.transaction.Call;
import io.althing.client.transaction.HttpCalls;
import io.althing.client.transaction.OpenTransaction;
import io.althing.client.transaction.TransactionKind;
import io.althing.client.transaction.Transactions;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Holds the transaction that the current thread takes part in. It was either begun by a [Tcc]
/// method, or named in the headers of an incoming request.
public final class CurrentTransaction {
    private static final ThreadLocal<@Nullable OpenTransaction> CURRENT = new ThreadLocal<>();
    private static final String TRY = "try";

    private CurrentTransaction() {}

    public static Optional<OpenTransaction> get() {
        return Optional.ofNullable(CURRENT.get());
    }

    /// Runs code that takes part in a transaction, for example in another thread.
    public static <R extends @Nullable Object> R call(OpenTransaction transaction, Callable<R> code) throws Exception {
        OpenTransaction before = CURRENT.get();
        CURRENT.set(transaction);
        try {
            return code.call();
        } finally {
            if (before == null) {
                CURRENT.remove();
            } else {
                CURRENT.set(before);
            }
        }
    }

    /// Returns the headers that let the receiver of a request take part; empty without a
    /// transaction.
    public static Map<String, String> headers() {
        OpenTransaction current = CURRENT.get();
        return current == null
                ? Map.of()
                : Call.of(current.id(), "", TransactionKind.TCC, Call.Direction.TRY)
                        .beganMillis(current.beganMillis())
                        .headers();
    }

    /// Runs the code of a request in the transaction that its headers name, or in none.
    ///
    /// @param header returns the value of a header by name, or null
    /// @throws IllegalArgumentException if the headers are not valid
    public static <R extends @Nullable Object> R receive(
            Transactions transactions, Function<String, @Nullable String> header, Callable<R> code) throws Exception {
        // Join only a try call that names no branch. Calls to a specific branch, such as the cluster's confirm and
        // cancel calls, have the same headers but must not join.
        if (!TRY.equals(header.apply(HttpCalls.DIRECTION)) || header.apply(HttpCalls.BRANCH) != null) {
            return code.call();
        }
        return call(transactions.join(HttpCalls.parse(header, new byte[0])), code);
    }
}
