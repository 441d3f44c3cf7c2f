package io.althing.protocol.rocketmq.remoting;

import io.althing.store.data.Bytes;
import java.util.Map;

/// A request or a response of the classic protocol.
///
/// @param code the code of a [RemotingRequest], or of a [RemotingResult] in a response
/// @param opaque the id of the request, which its response repeats
/// @param isBinary whether the header is encoded in binary instead of JSON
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

    /// The version that the server reports: RocketMQ 4.9.4. Clients use it to decide which requests
    /// they may send.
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

    /// Returns the value of a required header field.
    ///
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

    /// Returns the value of a required numeric header field.
    ///
    /// @throws IllegalArgumentException if the field is missing or is not a number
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

    /// Returns the same value as [#number(String)], clamped to the range of `int`.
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
