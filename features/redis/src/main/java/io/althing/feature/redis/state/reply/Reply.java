package io.althing.feature.redis.state.reply;

import io.althing.store.data.Bytes;
import java.util.List;

/// The result of a command, with the types of RESP3. A connection in RESP2 gets the nearest older type.
public sealed interface Reply {
    Reply OK = new Status("OK");
    Reply NULL = new Null();

    /// @param text without line breaks; a character stands for one byte
    record Status(String text) implements Reply {}

    /// @param text begins with a code such as `ERR`, and has no line breaks; a character stands for one byte
    record Failure(String text) implements Reply {}

    record Int(long value) implements Reply {}

    record Bulk(Bytes value) implements Reply {}

    record Null() implements Reply {}

    /// Differs from [Null] only in RESP2.
    record NullArray() implements Reply {}

    record Array(List<Reply> elements) implements Reply {}

    /// @param elements keys and values in turns
    record MapOf(List<Reply> elements) implements Reply {}

    record SetOf(List<Reply> elements) implements Reply {}

    record Real(double value) implements Reply {}

    record Bool(boolean value) implements Reply {}

    /// A text for people, in the format `txt`.
    record Verbatim(Bytes value) implements Reply {}
}
