package io.althing.platform.error;

import io.althing.node.Outcome;
import io.althing.node.metrics.LogThrottle;
import io.althing.platform.state.Refusal;
import io.althing.platform.state.RefusalException;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MemoryBudget;
import io.althing.store.data.WorkBudget;
import io.althing.store.engine.EngineClosedException;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Creates the errors that several features and protocols report, and converts other failures into
/// a [RequestException]. Errors whose message begins with `etcdserver:` have the kind and the text
/// that etcd uses, because its clients compare both.
public final class RequestErrors {
    /// The message of the error for a call without a user while authentication is on.
    public static final String USER_EMPTY = "etcdserver: user name is empty";

    /// The message of the error for a token that has expired, or that no member has issued.
    public static final String INVALID_TOKEN = "etcdserver: invalid auth token";

    public static final String STORED_BYTES_LIMIT = "the team or user would store more than its limit stored-bytes:"
            + " delete some of its data, or raise the limit with `ctl limit set`. Its old versions count too, until"
            + " they are compacted: a team that has written too much within --team-history must wait, not delete";

    public static final String FEATURE_FULL = "this feature has reached its quota and accepts no more data: delete some"
            + " of its data, or raise --feature-quota-bytes. `ctl doctor` shows what uses the space";

    private static final String AUDIT_LOG_FULL = "this request must be recorded in the audit log, which has reached its"
            + " quota: raise the quota with --feature-quota-bytes audit=BYTES."
            + " `ctl audit` shows who has filled the log";

    public static final String READ_ONLY = "this name is read-only here, because a migration copies it from another"
            + " system: write to that system until `ctl migrate switch`; `ctl migrate status` shows its address";

    public static final String COMPACTED = "etcdserver: mvcc: required revision has been compacted";

    /// The message of the error for [Failure#INTERNAL_ERROR].
    public static final String APPLY_FAILED = "the request has failed because of a defect in the server, and has"
            + " changed nothing: see event=apply_failed in the log of a member";

    private static final System.Logger LOG = System.getLogger(RequestErrors.class.getName());

    private static final LogThrottle DEFECTS = new LogThrottle();

    private static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";

    private static final String USER_OF_PROVIDER = "althing: users whose name begins with sso. come from single"
            + " sign-on. They have no password, get their roles from their groups at the provider, and create their"
            + " own tokens";

    private static final String NAME_OF_ANOTHER_USER = "althing: your name belongs to a user with another account at"
            + " the provider: ask an administrator to delete that user if its owner has left";

    private RequestErrors() {}

    /// Creates an error with a machine-readable reason.
    ///
    /// @param message the text for people: what is wrong, and what to do next
    /// @param reason the name by which programs recognize the error; see [RequestException#reason]
    public static RequestException withReason(ErrorKind kind, String message, String reason) {
        return new RequestException(kind, "althing: " + message, reason, false, null);
    }

    /// Searches a failure and its chain of causes for a [RequestException]. Returns null if there
    /// is none.
    public static @Nullable RequestException find(@Nullable Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof RequestException error) {
                return error;
            }
        }
        return null;
    }

    /// Returns the kind of the error that [#find] returns, or `UNKNOWN` if there is none.
    public static ErrorKind kindOf(Throwable failure) {
        RequestException error = find(failure);
        return error == null ? ErrorKind.UNKNOWN : error.kind();
    }

    /// Returns the message of an error without etcd's prefix. Use it for clients that do not
    /// compare messages with etcd's.
    public static String plainText(Throwable failure) {
        return isOverloaded(failure)
                ? "too many requests: the member's queue is full, and the request had no effect; try again later"
                : messageOf(failure).replaceFirst("^etcdserver: ", "");
    }

    /// Returns the message of the error that [#find] returns, or `UNKNOWN` if there is none.
    public static String messageOf(Throwable failure) {
        RequestException error = find(failure);
        return error == null ? ErrorKind.UNKNOWN.name() : error.getMessage();
    }

    /// Returns whether a request failed with a refusal that has this reason. It works only for
    /// failures in this process, not for those received over gRPC.
    public static boolean hasReason(Throwable failure, Refusal.Reason reason) {
        return of(failure).reason().equals(reason.name());
    }

    /// Converts any failure of a request into a [RequestException]. An [IllegalArgumentException]
    /// means that the request is invalid, and becomes `INVALID_ARGUMENT`. An unexpected exception
    /// is logged, and becomes `INTERNAL`.
    public static RequestException of(Throwable failure) {
        return switch (failure) {
            case CompletionException outer when outer.getCause() != null -> of(outer.getCause());
            case RequestException known -> known;
            case RefusalException refused -> of(refused.refusal());
            case IllegalArgumentException invalid ->
                ErrorKind.INVALID_ARGUMENT.because("althing: " + invalid.getMessage());
            case WorkBudget.Exceeded exceeded -> of(Failure.of(exceeded.excess()));
            case MemoryBudget.Refused refused -> of(refused.failure());
            case CancellationException _ -> of(Failure.CANCELLED);
            case EngineClosedException _ -> serverStopped();
            default -> defect(failure);
        };
    }

    /// Logs an unexpected exception, and returns an `INTERNAL` error that does not reveal the cause
    /// to the client.
    private static RequestException defect(Throwable failure) {
        if (DEFECTS.admit(failure.getClass().getName(), System.nanoTime()) >= 0) {
            LOG.log(System.Logger.Level.ERROR, "event=request_defect", failure);
        }
        return new RequestException(
                ErrorKind.INTERNAL,
                "althing: the member has failed to serve this request: see request_defect in its log",
                "",
                false,
                failure);
    }

    public static RequestException of(Refusal refusal) {
        return withReason(
                ErrorKind.valueOf(refusal.reason().kind().name()),
                refusal.message(),
                refusal.reason().name());
    }

    public static RequestException keyNotFound() {
        return invalid("etcdserver: key not found");
    }

    public static RequestException requestTooLarge() {
        return invalid("etcdserver: request is too large");
    }

    public static RequestException leaseTtlTooLarge() {
        return ErrorKind.OUT_OF_RANGE.because("etcdserver: too large lease TTL");
    }

    public static RequestException tooManyLeases() {
        return ErrorKind.RESOURCE_EXHAUSTED.because(
                "althing: too many leases; revoke some, grant fewer to more keys, or give the members more memory");
    }

    public static RequestException noLeader() {
        return ErrorKind.UNAVAILABLE.because("etcdserver: no leader");
    }

    /// Returns whether a request was refused because a quota, a user's limit or the disks are full.
    public static boolean isOutOfSpace(RequestException error) {
        return error.reason().equals(Failure.FEATURE_FULL.name())
                || error.reason().equals(Failure.STORED_BYTES_LIMIT.name())
                || error.getMessage().equals(of(Failure.NO_SPACE).getMessage());
    }

    public static RequestException of(Failure failure) {
        return switch (failure) {
            case KEY_NOT_FOUND -> keyNotFound();
            case LEASE_NOT_FOUND -> ErrorKind.NOT_FOUND.because("etcdserver: requested lease not found");
            case LEASE_EXISTS -> ErrorKind.FAILED_PRECONDITION.because("etcdserver: lease already exists");
            case COMPACTED -> ErrorKind.OUT_OF_RANGE.because(COMPACTED);
            case FUTURE_REVISION ->
                ErrorKind.OUT_OF_RANGE.because("etcdserver: mvcc: required revision is a future revision");
            case NO_SPACE -> ErrorKind.RESOURCE_EXHAUSTED.because("etcdserver: mvcc: database space exceeded");
            case FEATURE_FULL -> withReason(ErrorKind.RESOURCE_EXHAUSTED, FEATURE_FULL, Failure.FEATURE_FULL.name());
            case AUDIT_LOG_FULL ->
                withReason(ErrorKind.RESOURCE_EXHAUSTED, AUDIT_LOG_FULL, Failure.FEATURE_FULL.name());
            case TOO_MANY_LEASES -> tooManyLeases();
            case STORED_BYTES_LIMIT ->
                withReason(ErrorKind.RESOURCE_EXHAUSTED, STORED_BYTES_LIMIT, Failure.STORED_BYTES_LIMIT.name());
            case NOT_PRIMARY -> of(Outcome.Reason.NOT_PRIMARY);
            case READ_ONLY -> withReason(ErrorKind.FAILED_PRECONDITION, READ_ONLY, failure.name());
            case CORRUPT -> ErrorKind.DATA_LOSS.because("etcdserver: corrupt cluster");
            case UNAUTHENTICATED -> emptyUser();
            case PASSWORD_CHANGED -> invalidToken();
            case PERMISSION_DENIED -> ErrorKind.PERMISSION_DENIED.because("etcdserver: permission denied");
            case ROOT_USER_MISSING -> failedPrecondition("etcdserver: root user does not exist");
            case ROOT_ROLE_NOT_GRANTED -> failedPrecondition("etcdserver: root user does not have root role");
            case USER_EXISTS -> failedPrecondition("etcdserver: user name already exists");
            case USER_NOT_FOUND -> failedPrecondition("etcdserver: user name not found");
            case ROLE_EXISTS -> failedPrecondition("etcdserver: role name already exists");
            case ROLE_NOT_FOUND -> failedPrecondition("etcdserver: role name not found");
            case ROLE_NOT_GRANTED -> failedPrecondition("etcdserver: role is not granted to the user");
            case PERMISSION_NOT_GRANTED -> failedPrecondition("etcdserver: permission is not granted to the role");
            case ROOT_REQUIRED -> invalidAuthManagement();
            case TOKEN_EXISTS ->
                failedPrecondition("althing: the user has a token with this name: rotate or revoke it");
            case TOKEN_NOT_FOUND ->
                ErrorKind.NOT_FOUND.because("althing: the user has no such token; it may have expired");
            case TOO_MANY_TOKENS -> failedPrecondition("althing: the user has too many tokens: revoke one first");
            case USER_OF_PROVIDER -> failedPrecondition(USER_OF_PROVIDER);
            case NAME_OF_ANOTHER_USER -> failedPrecondition(NAME_OF_ANOTHER_USER);
            case TOO_MANY_PROVIDER_USERS ->
                failedPrecondition("althing: single sign-on has created too many users: delete those who have left");
            case MEMBER_NOT_FOUND -> ErrorKind.NOT_FOUND.because("etcdserver: member not found");
            case MEMBER_ID_EXISTS -> failedPrecondition("etcdserver: member ID already exist");
            case PEER_URLS_EXIST -> failedPrecondition("etcdserver: Peer URLs already exists");
            case MEMBER_BEING_REPLACED -> failedPrecondition("this member is already being replaced; see member list");
            case TOO_MANY_LEARNERS -> failedPrecondition("etcdserver: too many learner members in cluster");
            case RESPONSE_TOO_LARGE ->
                responseTooLarge("the response would be larger than allowed (--max-range-bytes)");
            case RESPONSE_MEMORY_EXHAUSTED ->
                responseTooLarge(
                        "the responses in progress use all memory reserved for them (--max-ranges-bytes): try again");
            case INTERNAL_ERROR -> withReason(ErrorKind.INTERNAL, APPLY_FAILED, failure.name());
            case CANCELLED -> ErrorKind.CANCELLED.because("althing: the client cancelled the request");
            case STEP_LIMIT, READ_LIMIT, WRITE_LIMIT -> invalid("althing: " + failure.budgetText());
            case LEASE_FULL -> failedPrecondition("althing: " + failure.budgetText());
            case ENTRY_FULL -> of(new Outcome.Unavailable<>(Outcome.Reason.OVERLOADED, true));
            case APPLIED_WITHOUT_RESPONSE ->
                responseTooLarge("the request was executed, but its response would be too large");
        };
    }

    /// Throws the error for `failure`, unless `failure` is null.
    public static void throwIfFailed(@Nullable Failure failure) {
        if (failure != null) {
            throw of(failure);
        }
    }

    public static RequestException serverStopped() {
        return ErrorKind.UNAVAILABLE.because("etcdserver: server stopped");
    }

    public static RequestException notForLearners() {
        return failedPrecondition("etcdserver: rpc not supported for learner");
    }

    public static RequestException badMemberUrls() {
        return invalid("etcdserver: given member URLs are invalid");
    }

    public static RequestException badTransferee() {
        return failedPrecondition("etcdserver: bad leader transferee");
    }

    public static RequestException transferTimedOut() {
        return ErrorKind.UNKNOWN.because("etcdserver: request timed out, leader transfer took too long");
    }

    public static RequestException notCapable() {
        return failedPrecondition("etcdserver: not capable");
    }

    public static RequestException emptyUser() {
        return invalid(USER_EMPTY);
    }

    public static RequestException invalidAuthManagement() {
        return invalid("etcdserver: invalid auth management");
    }

    public static RequestException invalidToken() {
        return ErrorKind.UNAUTHENTICATED.because(INVALID_TOKEN);
    }

    public static RequestException authRevisionIsOld() {
        return invalid("etcdserver: revision of auth store is old");
    }

    public static RequestException tokenSigningDisabled() {
        return failedPrecondition("althing: this member verifies tokens but cannot issue them: --auth-token has no"
                + " priv-key; log in at a member that has one");
    }

    private static RequestException failedPrecondition(String text) {
        return ErrorKind.FAILED_PRECONDITION.because(text);
    }

    /// Returns the error for a request that the cluster could not serve. Unlike
    /// [#of(Outcome.Reason)], this method also sets [RequestException#isNotExecuted].
    public static RequestException of(Outcome.Unavailable<?> unavailable) {
        if (!unavailable.explanation().isEmpty()) {
            return notPrimary(unavailable.explanation());
        }
        RequestException error = of(unavailable.reason());
        return new RequestException(error.kind(), error.getMessage(), "", unavailable.isDefinite(), null);
    }

    /// Returns the error for the reason of an outcome, with its explanation if it has one.
    public static RequestException explained(Outcome.Unavailable<?> unavailable) {
        return unavailable.explanation().isEmpty() ? of(unavailable.reason()) : of(unavailable);
    }

    /// Returns the error for a call that was running when its cluster retired as the primary.
    public static RequestException retired(String text) {
        return new RequestException(
                ErrorKind.UNAVAILABLE, "althing: " + text, Outcome.Reason.NOT_PRIMARY.name(), false, null);
    }

    private static RequestException notPrimary(String text) {
        return new RequestException(
                ErrorKind.UNAVAILABLE, "althing: " + text, Outcome.Reason.NOT_PRIMARY.name(), true, null);
    }

    /// Returns whether a request was refused because the cluster is a standby or has retired.
    public static boolean isNotPrimary(@Nullable Throwable failure) {
        return find(failure) instanceof RequestException error
                && error.reason().equals(Outcome.Reason.NOT_PRIMARY.name());
    }

    /// Returns whether a request failed with [Outcome.Reason#OVERLOADED]. Such a request had no
    /// effect, and can succeed later.
    public static boolean isOverloaded(Throwable failure) {
        return TOO_MANY_REQUESTS.equals(messageOf(failure));
    }

    public static RequestException of(Outcome.Reason reason) {
        return switch (reason) {
            case NO_LEADER -> noLeader();
            case LEADER_CHANGED -> ErrorKind.UNAVAILABLE.because("etcdserver: leader changed");
            case TIMED_OUT -> ErrorKind.UNAVAILABLE.because("etcdserver: request timed out");
            case OVERLOADED -> ErrorKind.RESOURCE_EXHAUSTED.because(TOO_MANY_REQUESTS);
            case TOO_LARGE -> requestTooLarge();
            case STOPPED -> serverStopped();
            case NOT_PRIMARY -> notPrimary("this cluster is not the primary: `ctl standby status` names the primary");
            // etcd returns this error without a specific gRPC status code.
            case NOT_ENOUGH_STARTED ->
                ErrorKind.UNKNOWN.because("etcdserver: re-configuration failed due to not enough started members");
            case UNHEALTHY -> ErrorKind.UNAVAILABLE.because("etcdserver: unhealthy cluster");
            case NOT_A_LEARNER -> failedPrecondition("etcdserver: can only promote a learner member");
            case LEARNER_NOT_READY ->
                failedPrecondition("etcdserver: can only promote a learner member which is in sync with leader");
        };
    }

    private static RequestException responseTooLarge(String text) {
        return ErrorKind.RESOURCE_EXHAUSTED.because(
                "althing: " + text + "; read fewer keys at a time: set a limit and continue after the last key"
                        + " (etcdctl get --limit), or use KV.RangeStream");
    }

    private static RequestException invalid(String text) {
        return ErrorKind.INVALID_ARGUMENT.because(text);
    }

    /// Returns the error that ends an open call whose caller has lost a permission. A call that
    /// began before authentication was enabled, or with an earlier password, gets `UNAVAILABLE`. Its
    /// client then retries it, and is admitted or asked to log in.
    public static RequestException revoked(Failure failure) {
        return switch (failure) {
            case UNAUTHENTICATED ->
                ErrorKind.UNAVAILABLE.because("althing: authentication was enabled: repeat the call");
            case PASSWORD_CHANGED -> ErrorKind.UNAVAILABLE.because("althing: the password has changed: log in again");
            default -> of(failure);
        };
    }
}
