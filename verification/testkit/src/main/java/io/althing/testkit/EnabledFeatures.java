package io.althing.testkit;

import io.althing.node.Member;
import io.althing.platform.feature.Features;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MembershipState;
import java.util.List;

/// The features that a new cluster enables after its start.
public final class EnabledFeatures {
    private EnabledFeatures() {}

    /// A new cluster enables all features once every member has reported its version, and accepts
    /// requests to a state machine module once every member has reported that it has the module.
    ///
    /// @param flags of the members; `--feature-level-max` keeps features disabled
    public static boolean areComplete(Member member, List<String> flags) {
        MembershipState membership = member.store().membership();
        return flags.stream().anyMatch(flag -> flag.startsWith("--feature-level-max"))
                || membership.featureLevel() == FeatureLevel.NEWEST
                        && Features.stateMachines().all().stream()
                                .filter(module -> module.featureLevel() >= FeatureLevel.MODULES)
                                .allMatch(module -> membership.memberWithoutModule(module.number()) == null);
    }
}
