package io.althing.platform.nativeapi;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.HotKey;
import io.althing.api.v1.LimitUsage;
import io.althing.api.v1.LookActivityRequest;
import io.althing.api.v1.LookActivityResponse;
import io.althing.api.v1.SlowRequest;
import io.althing.api.v1.UserUsage;
import io.althing.node.metrics.WriteLatencyMetrics.Timestamps;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.HotKeys;
import io.althing.platform.activity.SlowRequests;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.usage.LimitUse;
import io.althing.store.auth.UserLimits;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Implements `althing.v1.Activity`, which reports slow requests, hot keys, each user's usage, and
/// what the features know about their clients.
final class ActivityService extends ActivityGrpc.ActivityImplBase {
    private final ProtocolContext context;
    private final List<RunningFeature> features;

    ActivityService(ProtocolContext context, List<RunningFeature> features) {
        this.context = context;
        this.features = features;
    }

    @Override
    public void look(LookActivityRequest request, StreamObserver<LookActivityResponse> call) {
        UnaryResponses.complete(call, look());
    }

    String json() {
        try {
            return JsonFormat.printer()
                    .preservingProtoFieldNames()
                    .omittingInsignificantWhitespace()
                    .print(look());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the activity cannot be converted to JSON", e);
        }
    }

    private LookActivityResponse look() {
        SlowRequests slow = context.slowRequests();
        HotKeys.Report report = context.hotKeys().report(System.nanoTime());
        var response = LookActivityResponse.newBuilder()
                .setSlowMillis(TimeUnit.NANOSECONDS.toMillis(slow.slowNanos()))
                .setSlowTotal(slow.total())
                .setCounted(report.requests())
                .setCountedSeconds(report.seconds());
        features.forEach(feature -> feature.describeActivity(response));
        List<Timestamps> batches =
                context.member().metrics().writeLatencyMetrics.slowBatches();
        slow.entries().forEach(each -> response.addSlow(message(each, batches)));
        for (HotKeys.Entry each : report.keys()) {
            response.addHot(HotKey.newBuilder()
                    .setKey(ByteStrings.toByteString(each.key()))
                    .setRequests(each.requests())
                    .setError(each.error())
                    .setWritesPercent(each.writesPercent()));
        }
        context.userMeters()
                .recentUse()
                .forEach(user -> response.addUsers(UserUsage.newBuilder()
                        .setUser(user.getKey())
                        .addAllLimits(user.getValue().stream()
                                .map(ActivityService::message)
                                .toList())));
        return response.build();
    }

    static LimitUsage message(LimitUse use) {
        return LimitUsage.newBuilder()
                .setLimit(use.limit().label())
                .setUsed(use.used())
                .setMax(use.max() == UserLimits.UNLIMITED ? 0 : use.max())
                .setDelayed(use.delayed())
                .setRefused(use.refused())
                .build();
    }

    private static SlowRequest message(SlowRequests.Entry entry, List<Timestamps> batches) {
        var message = SlowRequest.newBuilder()
                .setAtMillis(entry.endedMillis())
                .setCall(entry.call())
                .setKey(ByteStrings.toByteString(entry.key()))
                .setIsPrefix(entry.isPrefix())
                .setUser(entry.user())
                .setTookMicros(entry.tookNanos() / 1_000)
                .setStatus(entry.status());
        Timestamps batch = slowestWithin(entry, batches);
        if (batch != null) {
            message.setQueuedMicros((batch.addressedNanos() - batch.arrivedNanos()) / 1_000)
                    .setCommittedMicros((batch.committedNanos() - batch.addressedNanos()) / 1_000)
                    .setAppliedMicros((batch.answeredNanos() - batch.committedNanos()) / 1_000);
        }
        return message.build();
    }

    /// Returns the slowest batch of writes that was processed during the request, or null if there
    /// was none. The exact batch of a request is not known, so this is an estimate.
    private static @Nullable Timestamps slowestWithin(SlowRequests.Entry entry, List<Timestamps> batches) {
        Timestamps slowest = null;
        for (Timestamps batch : batches) {
            boolean isWithin = batch.arrivedNanos() - entry.beganNanos() >= 0
                    && batch.committedNanos() - entry.beganNanos() <= entry.tookNanos();
            if (isWithin && (slowest == null || batch.tookNanos() > slowest.tookNanos())) {
                slowest = batch;
            }
        }
        return slowest;
    }
}
