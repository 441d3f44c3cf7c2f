package io.althing.testkit;

import io.althing.node.Member;
import io.althing.store.cluster.FeatureLevel;

/// Checks whether a new cluster has enabled all its features, which happens shortly after its
/// start.
public final class EnabledFeatures {
    private EnabledFeatures() {}

    /// Returns whether every voter has published its name and the cluster uses the newest feature
    /// level that its members allow.
    public static boolean areComplete(Member member) {
        if (!haveVotersPublished(member)) {
            return false;
        }
        var membership = member.store().membership();
        return membership.featureLevel() == FeatureLevel.NEWEST
                || membership.members().values().stream()
                        .anyMatch(each -> each.hasStarted() && each.featureLevel() == membership.featureLevel());
    }

    static boolean haveVotersPublished(Member member) {
        return member.members().stream()
                .allMatch(each -> each.isLearner() || !each.name().isEmpty());
    }
}
