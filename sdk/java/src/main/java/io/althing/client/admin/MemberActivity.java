package io.althing.client.admin;

import io.althing.api.v1.LookActivityResponse;
import io.althing.client.kv.Bytes;
import io.althing.client.limits.UserUsage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// What one member has served since it started.
///
/// @param slowFrom a request that takes this long or longer is slow
/// @param slow the newest first; at most 256
/// @param slowTotal number of slow requests, including those not listed
/// @param hot the keys with the most requests; at most 64
/// @param counted number of requests that the counts of hot keys stand for
/// @param countedOver the time they cover: the last full minute and the current one
/// @param subscribers clients that subscribe to a service at this member; at most 256
/// @param subscribersTotal number of these clients, including those not listed
/// @param users those that use anything while authentication is enabled; at most 256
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
    public MemberActivity {
        slow = List.copyOf(slow);
        hot = List.copyOf(hot);
        subscribers = List.copyOf(subscribers);
        users = List.copyOf(users);
    }

    /// A slow request.
    ///
    /// @param at when it ended, by the member's clock
    /// @param call such as `etcdserverpb.KV/Range`
    /// @param key first bytes of the key, or of the first of several keys
    /// @param isPrefix whether the key is longer, or other keys follow
    /// @param user that made the request; empty while authentication is disabled
    /// @param queued this and the next two are the parts of a write's time; zero where unknown
    /// @param status gRPC's name of the outcome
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

    /// A key with many requests.
    ///
    /// @param requests estimated from a sample
    /// @param error by how much `requests` may be too high
    /// @param writesPercent share of writes
    public record HotKey(Bytes key, long requests, long error, int writesPercent) {}

    /// A client that subscribes to the instances of a service.
    ///
    /// @param client its IP address; empty if it is not known
    /// @param user empty while authentication is disabled
    /// @param since by the member's clock
    public record Subscriber(String service, String client, String user, Instant since) {}

    static MemberActivity of(LookActivityResponse wire) {
        return new MemberActivity(
                Duration.ofMillis(wire.getSlowMillis()),
                wire.getSlowList().stream().map(MemberActivity::slow).toList(),
                wire.getSlowTotal(),
                wire.getHotList().stream()
                        .map(each -> new HotKey(
                                Bytes.of(each.getKey()), each.getRequests(), each.getError(), each.getWritesPercent()))
                        .toList(),
                wire.getCounted(),
                Duration.ofSeconds(wire.getCountedSeconds()),
                wire.getSubscribersList().stream()
                        .map(each -> new Subscriber(
                                each.getService(),
                                each.getClient(),
                                each.getUser(),
                                Instant.ofEpochMilli(each.getSinceMillis())))
                        .toList(),
                wire.getSubscribersTotal(),
                wire.getUsersList().stream().map(UserUsage::of).toList());
    }

    private static SlowRequest slow(io.althing.api.v1.SlowRequest wire) {
        return new SlowRequest(
                Instant.ofEpochMilli(wire.getAtMillis()),
                wire.getCall(),
                Bytes.of(wire.getKey()),
                wire.getIsPrefix(),
                wire.getUser(),
                micros(wire.getTookMicros()),
                micros(wire.getQueuedMicros()),
                micros(wire.getCommittedMicros()),
                micros(wire.getAppliedMicros()),
                wire.getStatus());
    }

    private static Duration micros(long micros) {
        return Duration.ofNanos(micros * 1_000);
    }
}
