package io.althing.feature.coordination.service;

import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.AwaitCounterRequest;
import io.althing.api.v1.AwaitRequest;
import io.althing.api.v1.ChangeCounterRequest;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.GetCounterRequest;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.ProclaimRequest;
import io.althing.api.v1.ReleaseRequest;
import io.althing.api.v1.ReserveWorkerRequest;
import io.althing.api.v1.ResizeRequest;
import io.althing.api.v1.TakePermitsRequest;
import io.althing.api.v1.TakeWorkerRequest;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import java.util.List;

/// Describes locks and counters for the views of who uses what.
public final class CoordinationUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(
                NameRule.of(NameKind.LOCK, PermissionSpace.COORDINATION),
                NameRule.of(NameKind.COUNTER, PermissionSpace.COORDINATION));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case AcquireRequest acquire ->
                acquire.getResourcesList().forEach(each -> hold(NameKind.LOCK, each.getName(), activity));
            case ReleaseRequest release ->
                release.getResourcesList().forEach(each -> activity.write(NameKind.LOCK, each.getName()));
            case ProclaimRequest proclaim -> activity.write(NameKind.LOCK, proclaim.getElection());
            case ResizeRequest resize -> activity.write(NameKind.LOCK, resize.getSemaphore());
            case ForceReleaseRequest release -> activity.write(NameKind.LOCK, release.getName());
            case AwaitRequest await -> follow(NameKind.LOCK, await.getName(), activity);
            case LookRequest look when method.endsWith("/Observe") -> follow(NameKind.LOCK, look.getName(), activity);
            case LookRequest look -> activity.read(NameKind.LOCK, look.getName());
            case ChangeCounterRequest change -> activity.write(NameKind.COUNTER, change.getName());
            case GetCounterRequest get -> activity.read(NameKind.COUNTER, get.getName());
            case AwaitCounterRequest await -> follow(NameKind.COUNTER, await.getName(), activity);
            case TakePermitsRequest take -> activity.write(NameKind.COUNTER, take.getName());
            case TakeWorkerRequest take -> hold(NameKind.COUNTER, take.getPool(), activity);
            case ReserveWorkerRequest reserve -> hold(NameKind.COUNTER, reserve.getPool(), activity);
            default -> {}
        }
    }

    private static void hold(NameKind kind, String name, RequestActivity activity) {
        activity.uses(UseType.HOLD, kind, Bytes.utf8(name), false);
    }

    private static void follow(NameKind kind, String name, RequestActivity activity) {
        activity.open(UseType.FOLLOW, kind, Bytes.utf8(name), false);
    }
}
