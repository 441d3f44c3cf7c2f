package io.althing.feature.stacks.service;

import io.althing.api.v1.LockStateRequest;
import io.althing.api.v1.ReadStateRequest;
import io.althing.api.v1.StackRequest;
import io.althing.api.v1.WriteStateRequest;
import io.althing.feature.stacks.state.StackNames;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.store.data.Bytes;
import java.util.List;

/// Describes stacks for the views of who uses what.
public final class StacksUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(NameRule.ofText(NameKind.STACK, StackNames::stateKey));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case ReadStateRequest read when read.getChunk() == 0 -> activity.read(NameKind.STACK, read.getName());
            case WriteStateRequest write -> activity.write(NameKind.STACK, write.getName());
            case LockStateRequest lock ->
                activity.uses(UseType.HOLD, NameKind.STACK, Bytes.utf8(lock.getName()), false);
            case StackRequest change
            when method.endsWith("/Restore") || method.endsWith("/Delete") ->
                activity.write(NameKind.STACK, change.getName());
            default -> {}
        }
    }
}
