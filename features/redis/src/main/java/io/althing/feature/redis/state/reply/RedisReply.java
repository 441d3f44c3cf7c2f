package io.althing.feature.redis.state.reply;

import io.althing.store.data.Bytes;
import java.util.List;

/// The result of a command, with the types of RESP3. A connection in RESP2 gets the nearest older type.
public sealed interface RedisReply {
    RedisReply OK = new Status("OK");
    RedisReply NULL = new Null();

    // This interface must have no default method. With one, initializing a record would initialize the
    // interface, and the constants above initialize records: two threads could wait for each other forever.

    /// Returns about how much memory a reply takes, in bytes.
    static long sizeOf(RedisReply reply) {
        int objectBytes = 48;
        return objectBytes
                + switch (reply) {
                    case Status(var text) -> text.length();
                    case Failure(var text) -> text.length();
                    case Bulk(var value) -> value.length();
                    case Verbatim(var value) -> value.length();
                    case Array(var elements) -> sizeOf(elements);
                    case MapOf(var elements) -> sizeOf(elements);
                    case Pairs(var elements) -> sizeOf(elements);
                    case SetOf(var elements) -> sizeOf(elements);
                    case Int _, Null _, NullArray _, Real _, Bool _ -> 0;
                };
    }

    /// Returns about how much memory the replies take together, in bytes.
    static long sizeOf(List<RedisReply> replies) {
        long bytes = 0;
        for (RedisReply reply : replies) {
            bytes += sizeOf(reply);
        }
        return bytes;
    }

    /// A simple status reply, such as `OK`. The text has no line breaks, and each character stands
    /// for one byte.
    record Status(String text) implements RedisReply {}

    /// An error reply. The text starts with a code such as `ERR` and has no line breaks, and each
    /// character stands for one byte.
    record Failure(String text) implements RedisReply {}

    record Int(long value) implements RedisReply {}

    record Bulk(Bytes value) implements RedisReply {}

    record Null() implements RedisReply {}

    /// A missing array. Only RESP2 encodes it differently from [Null].
    record NullArray() implements RedisReply {}

    record Array(List<RedisReply> elements) implements RedisReply {}

    /// A map reply, whose elements are alternating keys and values.
    record MapOf(List<RedisReply> elements) implements RedisReply {}

    /// A list of pairs, such as members and scores. It is encoded as a flat array in RESP2, and as
    /// an array of pairs in RESP3.
    record Pairs(List<RedisReply> flat) implements RedisReply {}

    record SetOf(List<RedisReply> elements) implements RedisReply {}

    record Real(double value) implements RedisReply {}

    record Bool(boolean value) implements RedisReply {}

    /// A human-readable text, which RESP3 encodes as a verbatim string of the format `txt`.
    record Verbatim(Bytes value) implements RedisReply {}
}
