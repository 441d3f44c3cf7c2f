package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.BranchTimes;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.platform.encoding.Since;
import io.althing.store.cluster.FeatureLevel;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The row of a branch. [BranchEntry] describes the fields.
record StoredBranch(
        String name,
        String forwardTo,
        String backwardTo,
        List<Integer> before,
        List<Integer> after,
        BranchEntry.Stage stage,
        BranchState state,
        TryState tried,
        int failures,
        long dueMillis,
        boolean isStuck,
        String answer,
        @Since(FeatureLevel.ISOLATED_USERS) @Nullable BranchTimes times) {}
