package io.althing.platform.grpc;

import io.althing.node.Outcome;
import io.althing.node.metrics.LogThrottle;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.WorkBudget;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Errors that several protocols return, as gRPC statuses. Codes and texts that begin with
/// `etcdserver:` are those of etcd, because clients match on both.
public final class GrpcErrors {
    /// The description of the error for a call without a user while authentication is on.
    public static final String USER_EMPTY = "etcdserver: user name is empty";

    /// The description of the error for a token that has expired, or that no member has issued.
    public static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    public static final String STORED_BYTES_LIMIT = "the user would store more than its limit stored-bytes: delete"
            + " some of its data, or raise the limit with `ctl limit set`";

    public static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    /// The description of [Failure#INTERNAL_ERROR].
    public static final String APPLY_FAILED = "the request has failed because of a defect in the server, and has"
            + " changed nothing: see event=apply_failed in the log of a member";

    private static final Metadata.Key<String> NOT_EXECUTED =
            Metadata.Key.of("althing-not-executed", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> REASON =
            Metadata.Key.of("althing-reason", Metadata.ASCII_STRING_MARSHALLER);

    private static final System.Logger LOG = System.getLogger(GrpcErrors.class.getName());

    /// Guarded by itself.
    private static final LogThrottle DEFECTS = new LogThrottle();

    private static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";

    private GrpcErrors() {}

    /// @param status its text says what to do
    /// @param reason for programs
    public static StatusRuntimeException withReason(Status status, String reason) {
        Metadata trailers = new Metadata();
        trailers.put(REASON, reason);
        return status.withDescription("althing: " + status.getDescription()).asRuntimeException(trailers);
    }

    /// Returns the text of an error for clients that do not compare it with etcd's.
    public static String plainText(Throwable error) {
        Status status = Status.fromThrowable(error);
        return isOverloaded(error)
                ? "too many requests: the member's queue is full, and the request had no effect; try again later"
                : Objects.requireNonNullElse(
                                status.getDescription(), status.getCode().name())
                        .replaceFirst("^etcdserver: ", "");
    }

    /// Returns the reason for programs; empty if the error has none.
    public static String reason(StatusRuntimeException error) {
        Metadata trailers = error.getTrailers();
        String reason = trailers == null ? null : trailers.get(REASON);
        return reason == null ? "" : reason;
    }

    /// Returns whether a request that failed in this process was refused for a reason.
    public static boolean hasReason(Throwable failure, Refusal.Reason reason) {
        return reason(of(failure)).equals(reason.name());
    }

    /// Returns the error of a request that failed in this process. An [IllegalArgumentException] is about
    /// the request itself.
    public static StatusRuntimeException of(Throwable failure) {
        return switch (failure) {
            case CompletionException outer when outer.getCause() != null -> of(outer.getCause());
            case StatusRuntimeException known -> known;
            case RefusalException refused -> of(refused.refusal());
            case IllegalArgumentException invalid -> error(Status.INVALID_ARGUMENT, "althing: " + invalid.getMessage());
            case WorkBudget.Exceeded exceeded -> of(Failure.of(exceeded.excess()));
            case CancellationException _ -> of(Failure.CANCELLED);
            default -> defect(failure);
        };
    }

    /// The client learns nothing of the cause, so the log has it.
    private static StatusRuntimeException defect(Throwable failure) {
        synchronized (DEFECTS) {
            if (DEFECTS.admit(failure.getClass().getName(), System.nanoTime()) >= 0) {
                LOG.log(System.Logger.Level.ERROR, "event=request_defect", failure);
            }
        }
        return Status.INTERNAL
                .withDescription("althing: the member has failed to serve this request: see request_defect in its log")
                .withCause(failure)
                .asRuntimeException();
    }

    public static StatusRuntimeException of(Refusal refusal) {
        Status status = Status.Code.valueOf(refusal.reason().kind().name()).toStatus();
        return withReason(
                status.withDescription(refusal.message()), refusal.reason().name());
    }

    public static StatusRuntimeException keyNotFound() {
        return invalid("etcdserver: key not found");
    }

    public static StatusRuntimeException requestTooLarge() {
        return invalid("etcdserver: request is too large");
    }

    public static StatusRuntimeException leaseTtlTooLarge() {
        return error(Status.OUT_OF_RANGE, "etcdserver: too large lease TTL");
    }

    public static StatusRuntimeException tooManyLeases() {
        return error(
                Status.RESOURCE_EXHAUSTED,
                "althing: too many leases; revoke some, grant fewer to more keys, or give the members more memory");
    }

    public static StatusRuntimeException noLeader() {
        return error(Status.UNAVAILABLE, "etcdserver: no leader");
    }

    public static StatusRuntimeException of(Failure failure) {
        return switch (failure) {
            case KEY_NOT_FOUND -> keyNotFound();
            case LEASE_NOT_FOUND -> error(Status.NOT_FOUND, "etcdserver: requested lease not found");
            case LEASE_EXISTS -> error(Status.FAILED_PRECONDITION, "etcdserver: lease already exists");
            case COMPACTED -> error(Status.OUT_OF_RANGE, COMPACTED);
            case FUTURE_REVISION ->
                error(Status.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision");
            case NO_SPACE -> error(Status.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded");
            case STORED_BYTES_LIMIT ->
                withReason(
                        Status.RESOURCE_EXHAUSTED.withDescription(STORED_BYTES_LIMIT),
                        Failure.STORED_BYTES_LIMIT.name());
            case CORRUPT -> error(Status.DATA_LOSS, "etcdserver: corrupt cluster");
            case UNAUTHENTICATED -> emptyUser();
            case PERMISSION_DENIED -> error(Status.PERMISSION_DENIED, "etcdserver: permission denied");
            case ROOT_USER_MISSING -> failedPrecondition("etcdserver: root user does not exist");
            case ROOT_ROLE_NOT_GRANTED -> failedPrecondition("etcdserver: root user does not have root role");
            case USER_EXISTS -> failedPrecondition("etcdserver: user name already exists");
            case USER_NOT_FOUND -> failedPrecondition("etcdserver: user name not found");
            case ROLE_EXISTS -> failedPrecondition("etcdserver: role name already exists");
            case ROLE_NOT_FOUND -> failedPrecondition("etcdserver: role name not found");
            case ROLE_NOT_GRANTED -> failedPrecondition("etcdserver: role is not granted to the user");
            case PERMISSION_NOT_GRANTED -> failedPrecondition("etcdserver: permission is not granted to the role");
            case ROOT_REQUIRED -> invalidAuthManagement();
            case MEMBER_NOT_FOUND -> error(Status.NOT_FOUND, "etcdserver: member not found");
            case MEMBER_ID_EXISTS -> failedPrecondition("etcdserver: member ID already exist");
            case PEER_URLS_EXIST -> failedPrecondition("etcdserver: Peer URLs already exists");
            case MEMBER_BEING_REPLACED -> failedPrecondition("this member is already being replaced; see member list");
            case TOO_MANY_LEARNERS -> failedPrecondition("etcdserver: too many learner members in cluster");
            case RESPONSE_TOO_LARGE ->
                responseTooLarge("the response would be larger than allowed (--max-range-bytes)");
            case RESPONSE_MEMORY_EXHAUSTED ->
                responseTooLarge(
                        "the responses in progress use all memory reserved for them (--max-ranges-bytes): try again");
            case INTERNAL_ERROR -> withReason(Status.INTERNAL.withDescription(APPLY_FAILED), failure.name());
            case CANCELLED -> error(Status.CANCELLED, "althing: the client cancelled the request");
            case STEP_LIMIT, READ_LIMIT, WRITE_LIMIT -> invalid("althing: " + failure.budgetText());
            case LEASE_FULL -> failedPrecondition("althing: " + failure.budgetText());
            case ENTRY_FULL -> of(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true));
            case APPLIED_WITHOUT_RESPONSE ->
                responseTooLarge("the request was executed, but its response would be too large");
        };
    }

    /// @throws StatusRuntimeException if there is a failure
    public static void throwIfFailed(@Nullable Failure failure) {
        if (failure != null) {
            throw of(failure);
        }
    }

    public static StatusRuntimeException serverStopped() {
        return error(Status.UNAVAILABLE, "etcdserver: server stopped");
    }

    static StatusRuntimeException notForLearners() {
        return failedPrecondition("etcdserver: rpc not supported for learner");
    }

    static StatusRuntimeException badMemberUrls() {
        return invalid("etcdserver: given member URLs are invalid");
    }

    public static StatusRuntimeException badTransferee() {
        return failedPrecondition("etcdserver: bad leader transferee");
    }

    static StatusRuntimeException transferTimedOut() {
        return error(Status.UNKNOWN, "etcdserver: request timed out, leader transfer took too long");
    }

    public static StatusRuntimeException notCapable() {
        return failedPrecondition("etcdserver: not capable");
    }

    public static StatusRuntimeException emptyUser() {
        return invalid(USER_EMPTY);
    }

    public static StatusRuntimeException invalidAuthManagement() {
        return invalid("etcdserver: invalid auth management");
    }

    public static StatusRuntimeException invalidToken() {
        return error(Status.UNAUTHENTICATED, INVALID_TOKEN);
    }

    public static StatusRuntimeException authRevisionIsOld() {
        return invalid("etcdserver: revision of auth store is old");
    }

    public static StatusRuntimeException tokenSigningDisabled() {
        return failedPrecondition("althing: this member verifies tokens but cannot issue them: --auth-token has no"
                + " priv-key; log in at a member that has one");
    }

    private static StatusRuntimeException failedPrecondition(String text) {
        return error(Status.FAILED_PRECONDITION, text);
    }

    /// If the request certainly has no effect, a trailer says so: clients can then repeat it at
    /// another member without executing it twice.
    public static StatusRuntimeException of(Outcome.Unavailable<?> unavailable) {
        StatusRuntimeException error = of(unavailable.reason());
        if (!unavailable.isDefinite()) {
            return error;
        }
        Metadata trailers = new Metadata();
        trailers.put(NOT_EXECUTED, "true");
        return error.getStatus().asRuntimeException(trailers);
    }

    /// Whether the request certainly had and will have no effect.
    public static boolean isNotExecuted(StatusRuntimeException error) {
        Metadata trailers = error.getTrailers();
        return trailers != null && trailers.containsKey(NOT_EXECUTED);
    }

    /// Whether a request failed with [Outcome.Reason#OVERLOADED]: it had no effect, and can succeed later.
    public static boolean isOverloaded(Throwable failure) {
        return TOO_MANY_REQUESTS.equals(Status.fromThrowable(failure).getDescription());
    }

    public static StatusRuntimeException of(Outcome.Reason reason) {
        return switch (reason) {
            case NO_LEADER -> noLeader();
            case LEADER_CHANGED -> error(Status.UNAVAILABLE, "etcdserver: leader changed");
            case TIMED_OUT -> error(Status.UNAVAILABLE, "etcdserver: request timed out");
            case OVERLOADED -> error(Status.RESOURCE_EXHAUSTED, TOO_MANY_REQUESTS);
            case TOO_LARGE -> requestTooLarge();
            case STOPPED -> serverStopped();
            // etcd returns this error without a code.
            case NOT_ENOUGH_STARTED ->
                error(Status.UNKNOWN, "etcdserver: re-configuration failed due to not enough started members");
            case UNHEALTHY -> error(Status.UNAVAILABLE, "etcdserver: unhealthy cluster");
            case NOT_A_LEARNER -> failedPrecondition("etcdserver: can only promote a learner member");
            case LEARNER_NOT_READY ->
                failedPrecondition("etcdserver: can only promote a learner member which is in sync with leader");
        };
    }

    private static StatusRuntimeException responseTooLarge(String text) {
        return error(
                Status.RESOURCE_EXHAUSTED,
                "althing: " + text + "; read fewer keys at a time: set a limit and continue after the last key"
                        + " (etcdctl get --limit), or use KV.RangeStream");
    }

    private static StatusRuntimeException invalid(String text) {
        return error(Status.INVALID_ARGUMENT, text);
    }

    private static StatusRuntimeException error(Status status, String text) {
        return status.withDescription(text).asRuntimeException();
    }

    /// Returns the error that ends a call whose caller has lost a permission. A call from before authentication
    /// was enabled has no user: its client repeats it, and is then admitted or asked to log in.
    public static StatusRuntimeException revoked(Failure failure) {
        return failure == Failure.UNAUTHENTICATED
                ? Status.UNAVAILABLE
                        .withDescription("althing: authentication was enabled: repeat the call")
                        .asRuntimeException()
                : of(failure);
    }
}
