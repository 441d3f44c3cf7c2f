package io.althing.testkit;

import io.althing.node.Member;
import io.althing.store.cluster.FeatureLevel;

/// Checks whether a new cluster has enabled all its features, which happens shortly after its
/// start.
public final class EnabledFeatures {
    private EnabledFeatures() {}

    /// Returns whether every voter has published its name and the cluster uses the newest feature
    /// level.
    public static boolean areComplete(Member member) {
        return member.store().membership().featureLevel() == FeatureLevel.NEWEST && haveVotersPublished(member);
    }

    static boolean haveVotersPublished(Member member) {
        return member.members().stream()
                .allMatch(each -> each.isLearner() || !each.name().isEmpty());
    }
}
