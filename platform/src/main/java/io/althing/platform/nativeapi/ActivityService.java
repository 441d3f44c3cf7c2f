package io.althing.platform.nativeapi;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityLoadResponse;
import io.althing.api.v1.ActivityMapRequest;
import io.althing.api.v1.ActivityMapResponse;
import io.althing.api.v1.ActivitySpaceRequest;
import io.althing.api.v1.ActivitySpaceResponse;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActivityUseResponse;
import io.althing.api.v1.LimitUsage;
import io.althing.api.v1.LookActivityRequest;
import io.althing.api.v1.LookActivityResponse;
import io.althing.api.v1.UserUsage;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.ClusterViews;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.usage.LimitUse;
import io.althing.store.auth.UserLimits;
import io.grpc.stub.StreamObserver;

/// Implements `althing.v1.Activity`, which shows who uses what.
final class ActivityService extends ActivityGrpc.ActivityImplBase {
    private final ProtocolContext context;
    private final ClusterViews views;

    ActivityService(ProtocolContext context, ClusterViews views) {
        this.context = context;
        this.views = views;
    }

    @Override
    public void look(LookActivityRequest request, StreamObserver<LookActivityResponse> call) {
        AuthenticationInterceptor.respondToCaller(call, caller -> views.onThisMember(caller, this::look));
    }

    @Override
    public void load(ActivityLoadRequest request, StreamObserver<ActivityLoadResponse> call) {
        AuthenticationInterceptor.respondToCaller(call, caller -> views.load(caller, request));
    }

    @Override
    public void use(ActivityUseRequest request, StreamObserver<ActivityUseResponse> call) {
        AuthenticationInterceptor.respondToCaller(call, caller -> views.use(caller, request));
    }

    @Override
    public void space(ActivitySpaceRequest request, StreamObserver<ActivitySpaceResponse> call) {
        AuthenticationInterceptor.respondToCaller(call, caller -> views.space(caller, request));
    }

    @Override
    public void map(ActivityMapRequest request, StreamObserver<ActivityMapResponse> call) {
        AuthenticationInterceptor.respondToCaller(call, caller -> views.map(caller, request));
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
