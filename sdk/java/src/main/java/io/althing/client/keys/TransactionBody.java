package io.althing.client.keys;

import org.jspecify.annotations.Nullable;
/// The body of a transaction over keys. It may run several times, so it must have no effects
/// outside the transaction.
///
/// @param <T> its result
/// @param <X> what it may throw to end the transaction without writing

@FunctionalInterface
public interface TransactionBody<T extends @Nullable Object, X extends Exception> {
    T run(KeyTransaction tx) throws X;
}
