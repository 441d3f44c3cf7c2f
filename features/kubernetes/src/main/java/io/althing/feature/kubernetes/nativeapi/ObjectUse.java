package io.althing.feature.kubernetes.nativeapi;

import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import java.util.List;

/// Describes Kubernetes' objects for the views of who uses what.
public final class ObjectUse implements FeatureUse {
    @Override
    public List<NameRule> rules() {
        return List.of(new NameRule(
                NameKind.OBJECT,
                (scope, name) -> SearchedObjects.allows(scope, "list", name),
                (scope, name) -> SearchedObjects.allows(scope, "delete", name)));
    }
}
