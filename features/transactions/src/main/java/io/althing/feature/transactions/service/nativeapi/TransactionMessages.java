package io.althing.feature.transactions.service.nativeapi;

import io.althing.api.mapping.Mapping;
import io.althing.api.v1.BeginTransactionRequest;
import io.althing.api.v1.ParticipantAnswer;
import io.althing.api.v1.ParticipantCall;
import io.althing.api.v1.TransactionSummary;
import io.althing.feature.messaging.state.model.MessagingNames;
import io.althing.feature.transactions.service.CallOutcomes;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.model.BranchCall;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.transactions.state.model.BranchState;
import io.althing.feature.transactions.state.model.CallOutcome;
import io.althing.feature.transactions.state.model.DueCall;
import io.althing.feature.transactions.state.model.Names;
import io.althing.feature.transactions.state.model.RetryPolicy;
import io.althing.feature.transactions.state.model.ScopedIds;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.feature.transactions.state.model.TransactionKind;
import io.althing.feature.transactions.state.model.TransactionState;
import io.althing.feature.transactions.state.model.TryState;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.RequiredField;
import java.net.URI;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Converts between the protobuf messages of the API and the types of the transaction log. An
/// invalid message causes an [IllegalArgumentException].
final class TransactionMessages {
    private static final Mapping<TransactionKind, io.althing.api.v1.TransactionKind> KIND =
            Mapping.of(TransactionKind.class, io.althing.api.v1.TransactionKind.class);
    private static final Mapping<TransactionState, io.althing.api.v1.TransactionState> STATE =
            Mapping.of(TransactionState.class, io.althing.api.v1.TransactionState.class);
    private static final int CALL_TIMEOUT_MILLIS = 10_000;
    private static final long TIMEOUT_MILLIS = 60_000;
    private static final Set<String> SCHEMES = Set.of("http", "https", "grpc", "grpcs", "worker", "topic");

    private TransactionMessages() {}

    /// Converts a request into the operation that begins a transaction.
    ///
    /// @param id the id that the request has, or that was chosen for it
    static TransactionOperation.Begin begin(BeginTransactionRequest request, String id) {
        RequiredField.check(request.hasKind(), "kind", "SAGA, TCC, XA or MESSAGE");
        var kind = kind(request.getKind());
        if (request.getSubmit() && kind != TransactionKind.SAGA && kind != TransactionKind.MESSAGE) {
            throw new IllegalArgumentException("`submit` would confirm the branches of " + kind
                    + " before they are tried: begin without it, call the participants, and then decide");
        }
        if (request.getMore() && (kind != TransactionKind.SAGA || request.getSubmit())) {
            throw new IllegalArgumentException("`more` is only for a saga without `submit`: leave one of them out");
        }
        return new TransactionOperation.Begin(
                id,
                kind,
                request.getApplication(),
                timeoutMillis(request.getTimeoutMillis()),
                retry(request.getRetry()),
                request.hasCheck() ? callWithoutTopic(request.getCheck()) : null,
                request.getBranchesList().stream()
                        .map(TransactionMessages::spec)
                        .toList(),
                request.getSubmit() || kind == TransactionKind.SAGA && !request.getMore());
    }

    private static long timeoutMillis(long wire) {
        if (wire == 0) {
            return TIMEOUT_MILLIS;
        }
        return wire == -1 ? 0 : wire;
    }

    private static TransactionKind kind(io.althing.api.v1.TransactionKind wire) {
        return switch (wire) {
            case SAGA -> TransactionKind.SAGA;
            case TCC -> TransactionKind.TCC;
            case XA -> TransactionKind.XA;
            case MESSAGE -> TransactionKind.MESSAGE;
            case AT, SEATA_SAGA ->
                throw new IllegalArgumentException("only clients of Seata can begin transactions of kind " + wire);
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown kind of transaction: upgrade the server");
        };
    }

    private static RetryPolicy retry(io.althing.api.v1.RetryPolicy wire) {
        var defaults = RetryPolicy.DEFAULT;
        int first = or(wire.getFirstDelayMillis(), defaults.firstDelayMillis());
        return new RetryPolicy(
                first,
                or(wire.getMaxDelayMillis(), Math.max(first, defaults.maxDelayMillis())),
                or(wire.getStuckAfter(), defaults.stuckAfter()),
                wire.getForwardAttempts());
    }

    private static int or(int value, int ifZero) {
        return value == 0 ? ifZero : value;
    }

    static BranchSpec spec(io.althing.api.v1.BranchSpec wire) {
        return new BranchSpec(
                wire.getName(),
                wire.getAfterList(),
                wire.hasForward() ? call(wire.getForward()) : null,
                wire.hasBackward() ? callWithoutTopic(wire.getBackward()) : null,
                ByteStrings.toBytes(wire.getInput()),
                List.of());
    }

    /// Converts a backward call or a check, and rejects a topic as its target. A topic can neither
    /// undo a step nor answer a check, so the call would be retried forever.
    private static BranchCall callWithoutTopic(io.althing.api.v1.BranchCall wire) {
        if (wire.getTarget().startsWith(BranchCall.TOPIC)) {
            throw new IllegalArgumentException("only forward calls can go to \"" + wire.getTarget()
                    + "\": for a compensation or a check, name a worker or a URL");
        }
        return call(wire);
    }

    private static BranchCall call(io.althing.api.v1.BranchCall wire) {
        String target = wire.getTarget();
        int end = target.indexOf(':');
        if (end < 0 || !SCHEMES.contains(target.substring(0, end))) {
            throw new IllegalArgumentException("the target \"" + target
                    + "\" must begin with http://, https://, grpc://, grpcs://, worker: or topic:");
        }
        if (target.startsWith(BranchCall.WORKER)) {
            Names.check("participant", target.substring(BranchCall.WORKER.length()));
        } else if (target.startsWith(BranchCall.TOPIC)) {
            MessagingNames.check("topic", target.substring(BranchCall.TOPIC.length()));
        } else {
            checkUrl(target);
        }
        return new BranchCall(
                target, wire.getAction(), or(wire.getTimeoutMillis(), CALL_TIMEOUT_MILLIS), wire.getOrderKey());
    }

    /// Rejects a URL that can never be called. Once the transaction is decided, such a call would
    /// be retried forever.
    private static void checkUrl(String target) {
        var uri = URI.create(target);
        if (uri.getHost() == null) {
            throw new IllegalArgumentException("the target \"" + target
                    + "\" has no host, or one with other characters than letters, digits, dots and hyphens");
        }
        if (uri.getRawUserInfo() != null) {
            throw new IllegalArgumentException("the target at " + uri.getHost() + " must not have a user or password:"
                    + " members do not send them, and readers of the transaction would see them");
        }
        if (target.startsWith("grpc") && uri.getPort() < 0) {
            throw new IllegalArgumentException("the target \"" + target + "\" needs a port");
        }
    }

    static @Nullable TransactionState state(io.althing.api.v1.TransactionState wire) {
        return switch (wire) {
            case TRANSACTION_STATE_UNSPECIFIED -> null;
            case ACTIVE -> TransactionState.ACTIVE;
            case COMMITTING -> TransactionState.COMMITTING;
            case ROLLING_BACK -> TransactionState.ROLLING_BACK;
            case COMMITTED -> TransactionState.COMMITTED;
            case ROLLED_BACK -> TransactionState.ROLLED_BACK;
            case UNRECOGNIZED ->
                throw new IllegalArgumentException("unknown state of a transaction: upgrade the server");
        };
    }

    static io.althing.api.v1.BranchState message(BranchState state) {
        return switch (state) {
            case PENDING -> io.althing.api.v1.BranchState.BRANCH_PENDING;
            case DONE -> io.althing.api.v1.BranchState.BRANCH_DONE;
            case REFUSED -> io.althing.api.v1.BranchState.BRANCH_REFUSED;
            case UNDONE -> io.althing.api.v1.BranchState.BRANCH_UNDONE;
            case SKIPPED -> io.althing.api.v1.BranchState.BRANCH_SKIPPED;
            case RESOLVED -> io.althing.api.v1.BranchState.BRANCH_RESOLVED;
        };
    }

    static io.althing.api.v1.TryState message(TryState tried) {
        return switch (tried) {
            case UNKNOWN -> io.althing.api.v1.TryState.TRY_UNKNOWN;
            case DONE -> io.althing.api.v1.TryState.TRY_DONE;
            case FAILED -> io.althing.api.v1.TryState.TRY_FAILED;
        };
    }

    static io.althing.api.v1.BranchCall message(BranchCall call) {
        return io.althing.api.v1.BranchCall.newBuilder()
                .setTarget(call.target())
                .setAction(call.action())
                .setTimeoutMillis(call.timeoutMillis())
                .setOrderKey(call.orderKey())
                .build();
    }

    static TransactionSummary summary(Transaction transaction) {
        var retry = transaction.retry();
        var summary = TransactionSummary.newBuilder()
                .setId(ScopedIds.shown(transaction.id()))
                .setKind(KIND.apply(transaction.kind()))
                .setState(STATE.apply(transaction.state()))
                .setApplication(transaction.application())
                .setUser(transaction.user())
                .setBeganMillis(transaction.beganMillis())
                .setDeadlineMillis(transaction.deadlineMillis())
                .setEndedMillis(transaction.endedMillis())
                .setReason(transaction.reason())
                .setBranches(transaction.branches())
                .setStuck(transaction.stuck())
                .setRetry(io.althing.api.v1.RetryPolicy.newBuilder()
                        .setFirstDelayMillis(retry.firstDelayMillis())
                        .setMaxDelayMillis(retry.maxDelayMillis())
                        .setStuckAfter(retry.stuckAfter())
                        .setForwardAttempts(retry.forwardAttempts()))
                .setChecks(transaction.checks());
        var check = transaction.check();
        return (check == null ? summary : summary.setCheck(message(check))).build();
    }

    /// Converts a due call into the message that a participant receives.
    ///
    /// @param call the number by which a connected worker's answer refers to this call
    /// @param timeoutMillis the remaining part of the call's timeout
    static ParticipantCall message(DueCall due, long call, int timeoutMillis) {
        var message = ParticipantCall.newBuilder()
                .setCall(call)
                .setTransaction(ScopedIds.shown(due.transaction()))
                .setBeganMillis(due.beganMillis())
                .setBranch(due.branch())
                .setKind(KIND.apply(due.kind()))
                .setDirection(
                        switch (due.direction()) {
                            case FORWARD -> io.althing.api.v1.CallDirection.FORWARD;
                            case BACKWARD -> io.althing.api.v1.CallDirection.BACKWARD;
                            case CHECK -> io.althing.api.v1.CallDirection.CHECK;
                        })
                .setAttempt(due.attempt())
                .setAction(due.call().action())
                .setTried(message(due.tried()))
                .setInput(ByteStrings.toByteString(due.input()))
                .setTimeoutMillis(timeoutMillis);
        due.results().forEach((name, result) -> message.putResults(name, ByteStrings.toByteString(result)));
        return message.build();
    }

    static CallOutcome outcome(DueCall due, ParticipantAnswer answer) {
        return switch (answer.getOutcome()) {
            case SUCCEEDED ->
                CallOutcomes.succeeded(
                        due, answer.getAnswer(), answer.getResult().toByteArray());
            case REFUSED -> CallOutcomes.refused(answer.getAnswer());
            case FAILED -> CallOutcomes.failed(answer.getAnswer());
            case UNRECOGNIZED ->
                CallOutcomes.failed(
                        "the participant responds with an outcome that is not known: " + answer.getOutcomeValue());
        };
    }
}
