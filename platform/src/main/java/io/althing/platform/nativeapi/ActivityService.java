package io.althing.platform.nativeapi;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.LimitUsage;
import io.althing.api.v1.LookActivityRequest;
import io.althing.api.v1.LookActivityResponse;
import io.althing.api.v1.UserUsage;
import io.althing.platform.ProtocolContext;
import io.althing.platform.feature.RunningFeature;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.usage.LimitUse;
import io.althing.store.auth.UserLimits;
import io.grpc.stub.StreamObserver;
import java.util.List;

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
        var response = LookActivityResponse.newBuilder();
        MemberLook.describe(context.activity(), context.member(), response);
        features.forEach(feature -> feature.describeActivity(response));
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
}
