package io.althing.client.admin;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.CloseSessionRequest;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.Holder;
import io.althing.api.v1.ListRedisLocksRequest;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.ListedResource;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.RedisKeysGrpc;
import io.althing.api.v1.SessionState;
import io.althing.api.v1.SessionsGrpc;
import io.althing.api.v1.Waiter;
import io.althing.client.kv.Bytes;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Pages;
import io.althing.client.rpc.Rpc;
import java.util.List;
import java.util.stream.Stream;

/// Lets operators inspect and release the locks, semaphores, elections and sessions of all clients.
/// Applications acquire locks with [io.althing.client.coordination.Locks]. With authentication
/// enabled, a resource is listed only if the caller may read the key with the same name.
public final class CoordinationAdmin {
    private static final int PAGE = 100;

    private static final Mapping<SessionState, OpenSession> SESSION =
            Mapping.of(SessionState.class, OpenSession.class).copy("id", "session");
    private static final Mapping<Holder, HeldResource.Holder> HOLDER = Mapping.of(
                    Holder.class, HeldResource.Holder.class)
            .inline("claimant")
            .compute("isAlone", holder -> holder.getAlone() > 0)
            .copy("permits", "shared")
            .using(Mapping.of(ByteString.class, Bytes.class, Bytes::of));
    private static final Mapping<ListedResource, HeldResource> RESOURCE = Mapping.of(
                    ListedResource.class, HeldResource.class)
            .inline("state")
            .using(HOLDER, Mapping.of(Waiter.class, HeldResource.Waiter.class).inline("claimant"));
    private static final Mapping<io.althing.api.v1.RedisLock, RedisLock> REDIS_LOCK =
            Mapping.of(io.althing.api.v1.RedisLock.class, RedisLock.class);

    private final Rpc rpc;

    public CoordinationAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Lists all open sessions. The stream fetches pages lazily, so consuming it blocks and can
    /// throw as [Answer#await()] does.
    public Stream<OpenSession> sessions() {
        var request = ListSessionsRequest.newBuilder().setLimit(PAGE);
        return Pages.read(
                rpc,
                SessionsGrpc.getListMethod(),
                page -> request.setPage(page).build(),
                page -> SESSION.applyAll(page.getSessionsList()),
                page -> page.getNextPage());
    }

    /// Lists all semaphores, and all other resources that have a holder or a waiter. Each entry
    /// includes only its first holder and first waiter. The stream blocks and throws like that of
    /// [#sessions()].
    ///
    /// @param kinds the kinds to list; empty for all kinds
    /// @param prefix only resources whose names begin with this prefix are listed
    public Stream<HeldResource> resources(List<ResourceKind> kinds, String prefix) {
        ListResourcesRequest.Builder request =
                ListResourcesRequest.newBuilder().setPrefix(prefix).setLimit(PAGE);
        kinds.forEach(each -> request.addKinds(each.toWire()));
        return Pages.read(
                rpc,
                LocksGrpc.getListMethod(),
                page -> request.setPage(page).build(),
                page -> RESOURCE.applyAll(page.getResourcesList()),
                page -> page.getNextPage());
    }

    /// Lists the locks of Redis clients that the user may read. The locks are not sorted by name.
    /// The stream blocks and throws like that of [#sessions()].
    ///
    /// @param prefix only locks whose names begin with this prefix are listed
    public Stream<RedisLock> redisLocks(String prefix) {
        ListRedisLocksRequest.Builder request =
                ListRedisLocksRequest.newBuilder().setPrefix(prefix).setLimit(PAGE);
        return Pages.read(
                rpc,
                RedisKeysGrpc.getListLocksMethod(),
                page -> request.setPage(page).build(),
                page -> REDIS_LOCK.applyAll(page.getLocksList()),
                page -> page.getNextPage());
    }

    /// Returns the state of one resource, with at most 100 holders and 100 waiters.
    public Answer<HeldResource> resource(ResourceKind kind, String name) {
        var listed = ListedResource.newBuilder().setKind(kind.toWire()).setName(name);
        return rpc.read(
                LocksGrpc.getLookMethod(),
                LookRequest.newBuilder().setKind(kind.toWire()).setName(name).build(),
                answer -> RESOURCE.apply(listed.setState(answer).build()));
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
        // Do not retry: if the first attempt succeeded, the second would report a failure.
        return rpc.write(LocksGrpc.getForceReleaseMethod(), request, answer -> answer.getRevision());
    }

    /// Ends a session immediately. Everything that the session holds is released at once, without
    /// the session's lock-delay (the time for which its locks stay unavailable after an expiry).
    /// Its waiting requests are cancelled. Its client finds out at the next heartbeat.
    ///
    /// Fails with [io.althing.client.error.SessionLostException] if the session has already ended.
    ///
    /// @param id the session's id. If you pass the id of an ordinary lease, that lease is revoked
    ///     and its keys are deleted.
    public Answer<Boolean> endSession(long id) {
        var request = CloseSessionRequest.newBuilder().setSession(id);
        return rpc.write(SessionsGrpc.getCloseMethod(), request.build(), answer -> true);
    }
}
