package io.althing.client.keys;

import io.althing.api.v1.CommitKeysRequest;
import io.althing.api.v1.CommitKeysResponse;
import io.althing.api.v1.FinishShardRequest;
import io.althing.api.v1.KeyTransactionId;
import io.althing.api.v1.KeyTransactionOutcome;
import io.althing.api.v1.KeyTransactionsGrpc;
import io.althing.api.v1.ShardsGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.rpc.RetryMode;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Sends requests to one cluster.
///
/// @param name the cluster's name in the shard map; empty for the cluster that the client is
///     connected to
record ClusterCalls(KeysNetwork network, String name, List<String> endpoints) {
    static ClusterCalls home(KeysNetwork network) {
        return new ClusterCalls(network, "", List.of());
    }

    <Q, A> CompletableFuture<A> send(MethodDescriptor<Q, A> method, Q request) {
        return network.send(endpoints, method, request, RetryMode.DEDUPLICATED);
    }

    <Q, A> A call(MethodDescriptor<Q, A> method, Q request) {
        return network.await(send(method, request));
    }

    /// Sends a request that precedes the commit, and waits for the response. A failure means that
    /// the transaction did not commit.
    <Q, A> A prepare(MethodDescriptor<Q, A> method, Q request) {
        return prepared(send(method, request));
    }

    <A> A prepared(CompletableFuture<A> response) {
        try {
            return network.await(response);
        } catch (AlthingException e) {
            throw KeyFailures.beforeDecision(e, description());
        }
    }

    /// Waits for a best-effort request, and returns whether it succeeded.
    boolean succeeds(CompletableFuture<?> response) {
        try {
            network.await(response);
            return true;
        } catch (AlthingException e) {
            return false;
        }
    }

    private String description() {
        return name.isEmpty() ? "the cluster" : "the cluster " + name;
    }

    /// Commits in one step. If the response is lost, this finds out whether the commit has taken
    /// effect.
    CommitKeysResponse commit(CommitKeysRequest request) {
        try {
            return network.await(
                    network.send(endpoints, KeyTransactionsGrpc.getCommitMethod(), request, RetryMode.WRITE));
        } catch (UnknownOutcomeException e) {
            return CommitKeysResponse.newBuilder()
                    .setRevision(settle(request.getTransaction(), e))
                    .build();
        } catch (AlthingException e) {
            if (KeyFailures.has(e, "ENDED")) {
                // The transaction has already ended. A proxy may have sent this commit twice, so the first copy may
                // have succeeded.
                return CommitKeysResponse.newBuilder()
                        .setRevision(settle(request.getTransaction(), e))
                        .build();
            }
            throw KeyFailures.beforeDecision(e, description());
        }
    }

    /// Commits a cross-cluster transaction at its primary, which is the cluster that decides the
    /// outcome for all clusters.
    ///
    /// @throws RefusedException if the transaction was rolled back
    void commitPrimary(FinishShardRequest request) {
        KeyTransactionOutcome outcome;
        try {
            outcome = call(ShardsGrpc.getCommitPrimaryMethod(), request);
        } catch (AlthingException e) {
            settle(request.getTransaction(), e);
            return;
        }
        revisionOf(outcome, null);
    }

    /// Resolves a commit whose response was lost. Returns its revision if it took effect; otherwise
    /// rolls it back and throws.
    private long settle(KeyTransactionId transaction, AlthingException lost) {
        KeyTransactionOutcome outcome = KeyTransactionOutcome.getDefaultInstance();
        try {
            outcome = call(KeyTransactionsGrpc.getRollbackMethod(), transaction);
        } catch (AlthingException e) {
            lost.addSuppressed(e);
        }
        return revisionOf(outcome, lost);
    }

    private long revisionOf(KeyTransactionOutcome outcome, @Nullable AlthingException lost) {
        return switch (outcome.getState()) {
            case COMMITTED -> outcome.getRevision();
            case ROLLED_BACK ->
                throw new RefusedException("the commit came too late, and was rolled back", lost, "ENDED");
            default ->
                throw new UnknownOutcomeException(
                        "the transaction may have committed, because " + description()
                                + " has not confirmed its commit or its rollback: read its keys to find out",
                        lost);
        };
    }
}
