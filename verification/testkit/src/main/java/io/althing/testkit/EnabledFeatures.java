package io.althing.testkit;

import io.althing.node.Member;
import io.althing.store.cluster.FeatureLevel;

/// The features that a new cluster enables after its start.
public final class EnabledFeatures {
    private EnabledFeatures() {}

    /// Whether every voter has published itself, and the cluster uses the newest feature level.
    public static boolean areComplete(Member member) {
        return member.store().membership().featureLevel() == FeatureLevel.NEWEST
                && member.members().stream()
                        .allMatch(each -> each.isLearner() || !each.name().isEmpty());
    }
}
