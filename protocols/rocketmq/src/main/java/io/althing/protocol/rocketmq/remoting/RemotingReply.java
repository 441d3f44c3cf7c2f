package io.althing.protocol.rocketmq.remoting;

import io.althing.store.data.Bytes;
import java.util.Map;

/// The content of a response to a classic client: its result code, header fields and body.
///
/// @param remark a message for human readers; empty if there is none
public record RemotingReply(RemotingResult result, String remark, Map<String, String> fields, Bytes body) {
    public static final RemotingReply OK = of(Map.of());

    public static RemotingReply of(Map<String, String> fields) {
        return new RemotingReply(RemotingResult.OK, "", fields, Bytes.EMPTY);
    }

    public static RemotingReply ofOffset(long offset) {
        return of(Map.of("offset", Long.toString(offset)));
    }

    /// Returns a successful reply whose body is the value, encoded by [RemotingJson#write].
    public static RemotingReply ofJson(Object value) {
        return new RemotingReply(RemotingResult.OK, "", Map.of(), Bytes.utf8(RemotingJson.write(value)));
    }
}
