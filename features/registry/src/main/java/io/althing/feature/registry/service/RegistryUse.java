package io.althing.feature.registry.service;

import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.RegisterInstanceRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import io.althing.store.data.Bytes;
import java.util.List;

/// Describes services for the views of who uses what.
public final class RegistryUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(NameRule.ofText(NameKind.SERVICE, RegistryView::serviceName));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case RegisterInstanceRequest register ->
                activity.uses(
                        UseType.HOLD,
                        NameKind.SERVICE,
                        Bytes.utf8(register.getInstance().getService()),
                        false);
            case ListInstancesRequest list -> activity.read(NameKind.SERVICE, list.getService());
            default -> {}
        }
    }
}
