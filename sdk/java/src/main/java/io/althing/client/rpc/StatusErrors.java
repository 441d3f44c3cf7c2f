package io.althing.client.rpc;

import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.CompactedException;
import io.althing.client.error.InvalidRequestException;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.NotHeldException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.QuotaExceededException;
import io.althing.client.error.RefusedException;
import io.althing.client.error.SessionLostException;
import io.althing.client.error.StaleTokenException;
import io.althing.client.error.UnknownOutcomeException;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.FileNotFoundException;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Interprets gRPC statuses: whether a request had an effect, and which exception reports it.
final class StatusErrors {
    private static final String PRODUCT = "althing: ";
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";
    private static final String OLD_AUTH_REVISION = "etcdserver: revision of auth store is old";
    private static final String NO_PASSWORD_MATCH = "etcdserver: authentication failed";
    private static final String TOO_MANY_REQUESTS = "etcdserver: too many requests";
    private static final String USER_EMPTY = "etcdserver: user name is empty";
    private static final String OLDER_MEMBER =
            "; the member may be older than this client: upgrade all members, or use the client of their version";

    /// The error texts that a member returns only before it forwards a request to the leader, so
    /// they prove that the request had no effect. This holds in all versions of etcd and in
    /// Althing.
    private static final Set<String> NOT_FORWARDED =
            Set.of("etcdserver: no leader", "etcdserver: rpc not supported for learner", "etcdserver: not capable");

    /// The response trailer with a machine-readable error reason. Only Althing's own services send
    /// it; etcd's API does not.
    static final Metadata.Key<String> REASON = Metadata.Key.of("althing-reason", Metadata.ASCII_STRING_MARSHALLER);

    /// The response trailer that Althing adds to an error if the request had no effect and never
    /// will.
    private static final Metadata.Key<String> NOT_EXECUTED =
            Metadata.Key.of("althing-not-executed", Metadata.ASCII_STRING_MARSHALLER);

    private StatusErrors() {}

    /// Returns whether the member dropped the request before it could take effect, so that another
    /// member may serve it.
    static boolean isNotExecuted(Status status, Metadata trailers) {
        return status.getCode() == Status.Code.UNAVAILABLE && trailers.containsKey(NOT_EXECUTED);
    }

    /// Returns whether a standby or a retired primary has refused the request.
    static boolean isNotPrimary(Metadata trailers) {
        return "NOT_PRIMARY".equals(trailers.get(REASON));
    }

    /// Returns the exception for an error that has a [#REASON] trailer, or null if it has none.
    /// Such an error guarantees that the request had no effect.
    static @Nullable AlthingException reasoned(Status status, Metadata trailers, Supplier<String> request) {
        String reason = trailers.get(REASON);
        if (reason == null) {
            return null;
        }
        String text = request.get() + ": " + message(status);
        Throwable cause = status.asRuntimeException();
        return switch (reason) {
            case "SESSION_LOST" -> new SessionLostException(text, cause);
            case "NOT_HELD", "NOT_HELD_SO" -> new NotHeldException(text, cause);
            default -> refusal(status, request.get(), reason);
        };
    }

    static boolean isTokenRefused(Status status) {
        String text = text(status);
        return text.startsWith(INVALID_TOKEN) || text.startsWith(OLD_AUTH_REVISION);
    }

    /// Returns whether this member cannot serve the request but another may. The request had no
    /// effect.
    static boolean isTurnedAway(Status status) {
        return NOT_FORWARDED.contains(text(status));
    }

    /// Returns whether the member is overloaded or the user has exceeded a rate limit. The request
    /// had no effect, and can succeed after a pause.
    static boolean isTryLater(Status status) {
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                && text(status).startsWith(TOO_MANY_REQUESTS);
    }

    /// Returns whether the response was larger than this client accepts. Retrying at another member
    /// would not help.
    static boolean isAnswerTooLarge(Status status) {
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                && text(status).contains("message exceeds maximum size");
    }

    /// Returns whether another member would fail a read in the same way. gRPC also reports a closed
    /// connection as `UNKNOWN`, but only such a local failure has a cause.
    static boolean isFinalForReads(Status status) {
        return (status.getCode() == Status.Code.UNKNOWN && status.getCause() == null) || isAnswerTooLarge(status);
    }

    /// Returns whether the member rejected the request because of load, authentication or
    /// permissions, before executing it. Such an error says nothing about whether an earlier
    /// attempt took effect.
    static boolean isRefusedBeforeExecution(Status status) {
        return switch (status.getCode()) {
            case RESOURCE_EXHAUSTED, PERMISSION_DENIED, UNAUTHENTICATED -> true;
            default -> false;
        };
    }

    /// Whether the request may have had an effect despite this status.
    static boolean isAmbiguous(Status status) {
        return switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, INTERNAL, UNKNOWN, ABORTED -> true;
            // The response may have been too large for the client or the member, after the request took effect.
            case RESOURCE_EXHAUSTED -> !isRefusedForSize(text(status));
            default -> false;
        };
    }

    private static boolean isRefusedForSize(String text) {
        return text.startsWith("etcdserver: ")
                || text.startsWith("althing: too many")
                || text.startsWith("althing: the response");
    }

    /// Returns the exception for a read, or for a request that certainly had no effect.
    static AlthingException refusal(Status status, String request) {
        return refusal(status, request, null);
    }

    private static AlthingException refusal(Status status, String request, @Nullable String reason) {
        String text = request + ": " + message(status);
        Throwable cause = status.asRuntimeException();
        return switch (status.getCode()) {
            case NOT_FOUND -> new NotFoundException(text, cause);
            case PERMISSION_DENIED -> new AccessDeniedException(text, cause);
            case UNAUTHENTICATED -> new AuthenticationException(text, cause);
            case UNIMPLEMENTED ->
                new RefusedException(isUnknownMethod(status) ? text + OLDER_MEMBER : text, cause, reason);
            case OUT_OF_RANGE ->
                text.contains("compacted")
                        ? new CompactedException(text, 0, cause)
                        : new InvalidRequestException(text, cause);
            case INVALID_ARGUMENT ->
                text(status).startsWith(NO_PASSWORD_MATCH) || text(status).startsWith(USER_EMPTY)
                        ? new AuthenticationException(text, cause)
                        : new InvalidRequestException(text, cause);
            case RESOURCE_EXHAUSTED ->
                text.contains("space exceeded")
                                || "TOPIC_FULL".equals(reason)
                                || "FEATURE_FULL".equals(reason)
                                || "STORED_BYTES_LIMIT".equals(reason)
                        ? new QuotaExceededException(text, cause)
                        : new OverloadedException(text, cause);
            default ->
                "STALE_INCARNATION".equals(reason)
                        ? new StaleTokenException(text, cause)
                        : new RefusedException(text, cause, reason);
        };
    }

    /// Recognises the responses of gRPC and of gRPC-Web.
    private static boolean isUnknownMethod(Status status) {
        return text(status).startsWith("Method not found") || text(status).contains("there is no method");
    }

    static UnknownOutcomeException unknown(Status status, String request, String member) {
        return new UnknownOutcomeException(
                request + " was sent to " + member + ", which did not confirm it: " + describe(status)
                        + "; it may have taken effect, so it was not repeated: read the data back",
                status.asRuntimeException());
    }

    /// Whether the file of a Unix socket does not exist. Netty's exception has no message.
    static boolean isSocketMissing(Status status) {
        return status.getCause() instanceof FileNotFoundException;
    }

    /// Describes a failed attempt for people, without the debugging details of gRPC and Netty.
    static String describe(Status status) {
        String text = message(status);
        Throwable cause = status.getCause();
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && text.matches("(?is).*deadline.*")) {
            return text.contains("waiting_for_connection") ? "no connection in time" : "no response in time";
        }
        if (isSocketMissing(status)) {
            return "there is no such socket";
        }
        if (cause == null || cause.getMessage() == null) {
            return text;
        }
        String why = cause.getMessage().replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "");
        return text.startsWith("io exception") ? why : text + ": " + why;
    }

    /// Returns the error's text without the prefix `althing: `. Members add that prefix for other
    /// products' clients, but it is redundant here.
    private static String message(Status status) {
        String text = text(status);
        return text.startsWith(PRODUCT) ? text.substring(PRODUCT.length()) : text;
    }

    private static String text(Status status) {
        String description = status.getDescription();
        return description == null ? status.getCode().name() : description;
    }
}
