package io.althing.client.transaction;

import io.althing.client.kv.Bytes;

/// Turns objects into the input of branches, and back.
///
/// ```java
/// Codec<Transfer> json = Codec.of(
///         jackson::writeValueAsString, text -> jackson.readValue(text, Transfer.class));
/// ```
///
/// @param <T> type of the objects
public interface Codec<T> {
    /// A function that may fail.
    @FunctionalInterface
    interface Conversion<A, B> {
        B convert(A value) throws Exception;
    }

    Bytes encode(T value) throws Exception;

    T decode(Bytes bytes) throws Exception;

    static Codec<String> text() {
        return of(text -> text, text -> text);
    }

    /// Returns a codec that stores objects as UTF-8 text, such as JSON.
    static <T> Codec<T> of(Conversion<T, String> write, Conversion<String, T> read) {
        return new Codec<>() {
            @Override
            public Bytes encode(T value) throws Exception {
                return Bytes.of(write.convert(value));
            }

            @Override
            public T decode(Bytes bytes) throws Exception {
                return read.convert(bytes.utf8());
            }
        };
    }
}
