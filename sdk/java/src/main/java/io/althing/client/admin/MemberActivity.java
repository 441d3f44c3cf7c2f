package io.althing.client.admin;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.LookActivityResponse;
import io.althing.client.kv.Bytes;
import io.althing.client.limits.UserUsage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Statistics about the requests that one member has served since it started.
///
/// @param slowFrom the duration from which a request counts as slow
/// @param slow up to 256 slow requests, the newest first
/// @param slowTotal the number of slow requests, including those not listed
/// @param hot up to 64 keys with the most requests
/// @param counted the total number of requests on which the counts in `hot` are based
/// @param countedOver the period that `hot` covers: the last full minute and the current minute
/// @param subscribers up to 256 clients that subscribe to a service at this member
/// @param subscribersTotal the number of subscribers, including those not listed
/// @param users the resource usage of up to 256 users; recorded only while authentication is
///     enabled
public record MemberActivity(
        Duration slowFrom,
        List<SlowRequest> slow,
        long slowTotal,
        List<HotKey> hot,
        long counted,
        Duration countedOver,
        List<Subscriber> subscribers,
        int subscribersTotal,
        List<UserUsage> users) {
    static final Mapping<LookActivityResponse, MemberActivity> MAPPING = Mapping.of(
                    LookActivityResponse.class, MemberActivity.class)
            .copy("slowFrom", "slowMillis")
            .copy("slow", "slow")
            .copy("countedOver", "countedSeconds")
            .using(Mapping.of(ByteString.class, Bytes.class, Bytes::of))
            .using(Mapping.of(io.althing.api.v1.UserUsage.class, UserUsage.class, UserUsage::of))
            .copy("counted", "counted");

    public MemberActivity {
        slow = List.copyOf(slow);
        hot = List.copyOf(hot);
        subscribers = List.copyOf(subscribers);
        users = List.copyOf(users);
    }

    /// A slow request.
    ///
    /// @param at when the request ended, by the member's clock
    /// @param call the method, such as `etcdserverpb.KV/Range`
    /// @param key the first bytes of the request's first key
    /// @param isPrefix whether `key` was truncated, or the request covered further keys
    /// @param user the user who made the request; empty while authentication is disabled
    /// @param queued `queued`, `committed` and `applied` are the durations of the three phases of a
    ///     write; zero if unknown
    /// @param status the name of the gRPC status code
    public record SlowRequest(
            Instant at,
            String call,
            Bytes key,
            boolean isPrefix,
            String user,
            Duration took,
            Duration queued,
            Duration committed,
            Duration applied,
            String status) {}

    /// A key that receives many requests.
    ///
    /// @param requests the number of requests, estimated from a sample
    /// @param error the most by which `requests` may be too high
    /// @param writesPercent the percentage of requests that were writes
    public record HotKey(Bytes key, long requests, long error, int writesPercent) {}

    /// A client that subscribes to the instances of a service.
    ///
    /// @param client its IP address; empty if it is not known
    /// @param user empty while authentication is disabled
    /// @param since by the member's clock
    public record Subscriber(String service, String client, String user, Instant since) {}
}
