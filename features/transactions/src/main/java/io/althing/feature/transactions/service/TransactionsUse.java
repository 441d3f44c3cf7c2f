package io.althing.feature.transactions.service;

import io.althing.api.v1.AddBranchRequest;
import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitRequest;
import io.althing.api.v1.TransactionBatchRequest;
import io.althing.api.v1.TransactionChange;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.view.FeatureUse;
import io.althing.platform.activity.view.NameRule;
import java.util.List;

/// Describes the databases of transactions, and the topics to which their branches publish, for the
/// views of who uses what.
public final class TransactionsUse implements FeatureUse {
    private static final String TOPIC = "topic:";

    @Override
    public List<NameRule> rules() {
        return List.of(NameRule.ofText(NameKind.DATABASE, TransactionReader::permissionOfResource));
    }

    @Override
    public void describe(String method, Object request, RequestActivity activity) {
        switch (request) {
            case BeginTransactionRequest begin -> begin.getBranchesList().forEach(each -> describe(each, activity));
            case AddBranchRequest add -> describe(add.getBranch(), activity);
            case TransactionBatchRequest batch -> {
                for (TransactionChange change : batch.getChangesList()) {
                    describe(method, change.hasBegin() ? change.getBegin() : change.getAddBranch(), activity);
                }
            }
            case CommitRequest commit -> commit.getSagasList().forEach(each -> describe(method, each, activity));
            case CommitKeysRequest commit -> commit.getSagasList().forEach(each -> describe(method, each, activity));
            default -> {}
        }
    }

    private static void describe(io.althing.api.v1.BranchSpec branch, RequestActivity activity) {
        String target = branch.getForward().getTarget();
        if (target.startsWith(TOPIC)) {
            activity.write(NameKind.TOPIC, target.substring(TOPIC.length()));
        }
    }
}
