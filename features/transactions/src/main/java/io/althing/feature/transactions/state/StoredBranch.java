package io.althing.feature.transactions.state;

import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.BranchTimes;
import io.althing.feature.transactions.state.model.TryState;
import java.util.List;

/// The stored progress of a branch. [BranchEntry] describes the fields.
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
        BranchTimes times) {}
