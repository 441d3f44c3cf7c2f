package io.althing.client.admin;

import io.althing.api.v1.Claimant;
import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.ListRedisLocksRequest;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.RedisKeysGrpc;
import io.althing.api.v1.SessionsGrpc;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// Locks, semaphores, elections and sessions of all clients, for operators. Programs take locks
/// with [io.althing.client.coordination.Locks]. With authentication enabled, results contain only
/// names that the caller may read; a name is treated as the key of that name.
public final class CoordinationAdmin {
    private static final int PAGE = 100;

    private final Rpc rpc;

    public CoordinationAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// @param next token of the next page; empty if this is the last
    record Page<T>(List<T> all, String next) {}

    /// Returns all open sessions. Pages are read while the stream is consumed: it blocks, and fails
    /// as [Answer#await()] does.
    public Stream<OpenSession> sessions() {
        return pages(page -> rpc.ask(
                SessionsGrpc.getListMethod(),
                ListSessionsRequest.newBuilder().setLimit(PAGE).setPage(page).build(),
                RetryMode.READ,
                answer -> new Page<>(
                        answer.getSessionsList().stream().map(OpenSession::of).toList(), answer.getNextPage())));
    }

    /// Returns all semaphores, and all other resources that are held or waited for, each with its
    /// first holder and first waiter. Pages are read as for [#sessions()].
    ///
    /// @param kinds empty for all kinds
    /// @param prefix of the names
    public Stream<HeldResource> resources(List<ResourceKind> kinds, String prefix) {
        ListResourcesRequest.Builder request =
                ListResourcesRequest.newBuilder().setPrefix(prefix).setLimit(PAGE);
        kinds.forEach(each -> request.addKinds(each.toWire()));
        return pages(page -> rpc.ask(
                LocksGrpc.getListMethod(),
                request.clone().setPage(page).build(),
                RetryMode.READ,
                answer -> new Page<>(
                        answer.getResourcesList().stream().map(HeldResource::of).toList(), answer.getNextPage())));
    }

    /// Returns the locks of Redis' clients that the user may read, in no order of their names. Pages are
    /// read while the stream is consumed: it blocks, and fails as [Answer#await()] does.
    ///
    /// @param prefix of the names; empty for all
    public Stream<RedisLock> redisLocks(String prefix) {
        ListRedisLocksRequest.Builder request =
                ListRedisLocksRequest.newBuilder().setPrefix(prefix).setLimit(PAGE);
        return pages(page -> rpc.ask(
                RedisKeysGrpc.getListLocksMethod(),
                request.clone().setPage(page).build(),
                RetryMode.READ,
                answer -> new Page<>(
                        answer.getLocksList().stream().map(RedisLock::of).toList(), answer.getNextPage())));
    }

    static <T> Stream<T> pages(Function<String, Answer<Page<T>>> ask) {
        return Stream.iterate(
                        Optional.of(ask.apply("").await()),
                        Optional::isPresent,
                        page -> page.map(Page::next)
                                .filter(next -> !next.isEmpty())
                                .map(next -> ask.apply(next).await()))
                .flatMap(page -> page.stream().flatMap(each -> each.all().stream()));
    }

    /// Returns the state of one resource, with at most 100 holders and 100 waiters.
    public Answer<HeldResource> resource(ResourceKind kind, String name) {
        return rpc.ask(
                LocksGrpc.getLookMethod(),
                LookRequest.newBuilder().setKind(kind.toWire()).setName(name).build(),
                RetryMode.READ,
                answer -> HeldResource.of(kind, name, answer));
    }

    /// Releases a resource by force and grants it to the next waiter. Completes with the store's
    /// revision. The holder learns of it with its session's next heartbeat; until then only a check
    /// of the fencing token stops its work. The audit log records the release.
    ///
    /// Fails with [io.althing.client.error.NotHeldException] if the resource is no longer held with
    /// this token.
    public Answer<Long> forceRelease(ResourceKind kind, String name, HeldResource.Holder holder) {
        Claimant claimant = Claimant.newBuilder()
                .setSession(holder.session())
                .setOwner(holder.owner())
                .build();
        ForceReleaseRequest request = ForceReleaseRequest.newBuilder()
                .setKind(kind.toWire())
                .setName(name)
                .setClaimant(claimant)
                .setToken(holder.token())
                .build();
        // Not repeated: the second attempt would fail as if the first had not worked.
        return rpc.ask(LocksGrpc.getForceReleaseMethod(), request, RetryMode.WRITE, answer -> answer.getRevision());
    }

    /// Ends a session now, without its lock-delay: everything that it holds is released, and its
    /// waiting requests are cancelled. Its client learns of it with its next heartbeat.
    ///
    /// Fails with [io.althing.client.error.SessionLostException] if the session has ended already.
    ///
    /// @param id of a session. The id of another lease ends that lease and deletes its keys.
    public Answer<Boolean> endSession(long id) {
        return rpc.ask(
                SessionsGrpc.getCloseMethod(),
                CloseSessionRequest.newBuilder().setSession(id).build(),
                RetryMode.WRITE,
                answer -> true);
    }
}
