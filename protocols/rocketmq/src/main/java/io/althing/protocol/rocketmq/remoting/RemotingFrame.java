package io.althing.protocol.rocketmq.remoting;

import io.althing.store.data.Bytes;
import java.util.Map;

/// A request or a response.
///
/// @param code a [RemotingRequest], or a [RemotingResult] in a response
/// @param opaque the number of the request
/// @param isBinary whether the header is binary instead of JSON
public record RemotingFrame(
        int code,
        String language,
        int version,
        int opaque,
        int flags,
        String remark,
        Map<String, String> fields,
        Bytes body,
        boolean isBinary) {
    private static final int RESPONSE = 1;
    private static final int ONE_WAY = 2;

    /// RocketMQ 4.9.4. Clients decide by it what they may ask for.
    private static final int VERSION = 401;

    /// Returns a request that needs no response.
    public static RemotingFrame oneWay(int code, Map<String, String> fields, Bytes body) {
        return new RemotingFrame(code, "JAVA", VERSION, 0, ONE_WAY, "", fields, body, false);
    }

    public RemotingFrame response(RemotingReply reply) {
        return new RemotingFrame(
                reply.result().code,
                "JAVA",
                VERSION,
                opaque,
                RESPONSE,
                reply.remark(),
                reply.fields(),
                reply.body(),
                isBinary);
    }

    public boolean isResponse() {
        return (flags & RESPONSE) != 0;
    }

    public boolean isOneWay() {
        return (flags & ONE_WAY) != 0;
    }

    /// @throws IllegalArgumentException if the field is missing
    public String text(String name) {
        if (fields.get(name) instanceof String value) {
            return value;
        }
        throw new IllegalArgumentException("the request " + code + " needs the field " + name);
    }

    public String text(String name, String otherwise) {
        return fields.getOrDefault(name, otherwise);
    }

    /// @throws IllegalArgumentException if the field is missing, or no number
    public long number(String name) {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the field " + name + " must be a number", e);
        }
    }

    public long number(String name, long otherwise) {
        return text(name, "").isEmpty() ? otherwise : number(name);
    }

    /// As [#number(String)]; a number beyond the range is the nearest one within it.
    public int integer(String name) {
        return Math.clamp(number(name), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    public int integer(String name, int otherwise) {
        return text(name, "").isEmpty() ? otherwise : integer(name);
    }

    public RemotingFrame withFields(Map<String, String> others) {
        return new RemotingFrame(code, language, version, opaque, flags, remark, others, body, isBinary);
    }
}
