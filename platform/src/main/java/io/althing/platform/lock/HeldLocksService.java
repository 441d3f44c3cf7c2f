package io.althing.platform.lock;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.ListHeldLocksResponse;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.ReleaseHeldLockRequest;
import io.althing.api.v1.ReleaseHeldLockResponse;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.view.ClusterViews;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.OwnState;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.Limit;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Implements `althing.v1.HeldLocks`. All its reads share one thread, so that they cannot delay other
/// requests.
public final class HeldLocksService extends HeldLocksGrpc.HeldLocksImplBase {
    @Limit(
            of = "reads of the list of locks that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 32;

    @Limit(
            of = "holders, and also waiters, that the list of locks describes for one lock",
            per = Limit.Per.REQUEST,
            beyond = "they are only counted; a request for one name describes 1,000")
    private static final int LISTED_CLAIMS_MAX = 10;

    /// How often a release is proposed while its holder keeps changing the lock, as by renewing it.
    private static final int ATTEMPTS_MAX = 5;

    private static final Set<ErrorKind> CONFLICTS =
            Set.of(ErrorKind.ABORTED, ErrorKind.FAILED_PRECONDITION, ErrorKind.NOT_FOUND);

    private final ProtocolContext context;
    private final List<LockSource> sources;
    private final ReadQueue reads;

    public HeldLocksService(ProtocolContext context, List<LockSource> ofFeatures) {
        this.context = context;
        this.sources = Stream.concat(ofFeatures.stream(), Stream.of(new ClientKeyLocks()))
                .toList();
        this.reads = context.newRequestQueue("locks", 1, WAITING_MAX);
    }

    @Override
    public void list(ListHeldLocksRequest request, StreamObserver<ListHeldLocksResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        serve(
                call,
                () -> read(caller, request.getSerializedSize(), () -> list(caller, request))
                        .thenCompose(response -> context.find(ClusterViews.class)
                                .map(views -> ClaimClients.complete(views, caller, sources, response))
                                .orElseGet(() -> CompletableFuture.completedFuture(response))));
    }

    private ListHeldLocksResponse list(Caller caller, ListHeldLocksRequest request) {
        List<LockSource> wanted = request.getKindsCount() == 0
                ? sources
                : request.getKindsList().stream().distinct().map(this::source).toList();
        var response = request.getName().isEmpty()
                ? new LockPage(reader(caller, LISTED_CLAIMS_MAX), request).read(wanted)
                : find(reader(caller, PageLimit.MAX), wanted, request);
        wanted.forEach(source -> response.addKinds(source.kind()));
        var privacy = new ClientPrivacy(new Scope(context.member().store(), caller));
        List<HeldLock> shown =
                response.getLocksList().stream().map(privacy::shown).toList();
        return response.clearLocks().addAllLocks(shown).build();
    }

    private static ListHeldLocksResponse.Builder find(
            LockReader reader, List<LockSource> sources, ListHeldLocksRequest request) {
        if (!(request.getPrefix() + request.getText() + request.getPage()).isEmpty()) {
            throw new IllegalArgumentException("a request for one name can have no prefix, text or page");
        }
        var response = ListHeldLocksResponse.newBuilder();
        sources.forEach(source -> response.addAllLocks(source.find(reader, ByteStrings.toBytes(request.getName()))));
        return response;
    }

    @Override
    public void release(ReleaseHeldLockRequest request, StreamObserver<ReleaseHeldLockResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        serve(
                call,
                () -> release(caller, request, ATTEMPTS_MAX)
                        .thenApply(revision -> ReleaseHeldLockResponse.newBuilder()
                                .setRevision(revision)
                                .build()));
    }

    /// This member has applied a refused attempt before it gets the response, so the next attempt
    /// sees the change that caused the refusal.
    @SuppressWarnings("FutureReturnValueIgnored") // The nested future is composed into the result.
    private CompletableFuture<Long> release(Caller caller, ReleaseHeldLockRequest request, int attempts) {
        return read(caller, request.getSerializedSize(), () -> attempt(caller, request))
                .thenCompose(written -> written.exceptionallyCompose(
                        failure -> attempts > 1 && CONFLICTS.contains(RequestErrors.kindOf(failure))
                                ? release(caller, request, attempts - 1)
                                : CompletableFuture.failedFuture(failure)));
    }

    private CompletableFuture<Long> attempt(Caller caller, ReleaseHeldLockRequest request) {
        LockSource source = source(request.getKind());
        Bytes name = ByteStrings.toBytes(request.getName());
        if (name.isEmpty() || request.getHolder().isEmpty()) {
            throw new IllegalArgumentException("a release needs the name of the lock and the id of a holder from List");
        }
        RequestErrors.throwIfFailed(
                source.toRelease(name).check(context.member().store().authorizer(), caller));
        LockReader reader = reader(caller, PageLimit.MAX);
        var privacy = new ClientPrivacy(reader.scope());
        for (HeldLock found : source.find(reader, name)) {
            // The caller's team can read the audit record, which describes the holder.
            HeldLock lock = privacy.shown(found);
            for (LockClaim holder : lock.getHoldersList()) {
                if (holder.getId().equals(request.getHolder())) {
                    return source.release(new ForcedRelease(context.member(), reader, lock, holder));
                }
            }
        }
        throw RequestErrors.withReason(
                ErrorKind.FAILED_PRECONDITION,
                "this holder no longer has the lock, so nothing was released: list the locks again",
                "NOT_HELD");
    }

    private LockSource source(String kind) {
        return sources.stream()
                .filter(each -> each.kind().getKind().equals(kind))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the kind must be one of "
                        + sources.stream().map(each -> each.kind().getKind()).toList()));
    }

    private LockReader reader(Caller caller, int claimsMax) {
        var scope = new Scope(context.member().store(), caller);
        return new LockReader(scope, context.revisionTimes(), System.currentTimeMillis(), claimsMax);
    }

    private <T> CompletableFuture<T> read(Caller caller, int requestBytes, Supplier<T> read) {
        return reads.submit(caller, requestBytes, () -> OwnState.read(read));
    }

    private <T> void serve(StreamObserver<T> call, Supplier<CompletableFuture<T>> request) {
        UnaryResponses.whenLinearizable(context.member(), call, _ -> UnaryResponses.respond(call, request));
    }
}
