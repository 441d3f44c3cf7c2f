package io.althing.feature.coordination.service;

import static io.althing.feature.coordination.state.CoordinationReason.require;

import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.Claimant;
import io.althing.api.v1.Holder;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.api.v1.ResourceState;
import io.althing.api.v1.SessionClient;
import io.althing.api.v1.Waiter;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationReason;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationTables;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.lock.ClientPrivacy;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.List;

/// Converts gRPC messages to requests of the coordination state machine, and converts its state to
/// gRPC messages.
///
/// An invalid message is rejected with [CoordinationReason#INVALID].
public final class ResourceMessages {
    private final KeyspaceView keys;
    private final RevisionTimes times;
    private final ClientPrivacy privacy;
    private final long nowMillis = System.currentTimeMillis();

    /// Creates a converter that reads from one state of the store.
    ResourceMessages(KeyspaceView keys, RevisionTimes times, ClientPrivacy privacy) {
        this.privacy = privacy;
        this.keys = keys;
        this.times = times;
    }

    static CoordinationRequest.Acquire acquire(AcquireRequest request) {
        CoordinationRequest.AcquireOptions options = new CoordinationRequest.AcquireOptions(
                request.getWaitMillis() != 0,
                request.getUnfair(),
                request.getPriority(),
                request.getHoldSeconds(),
                request.getSemaphorePermits());
        return new CoordinationRequest.Acquire(
                ownerId(request.getClaimant()),
                requestNumber(request.getRequest()),
                resources(request.getResourcesList()),
                options,
                ByteStrings.toBytes(request.getValue()));
    }

    static OwnerId ownerId(Claimant claimant) {
        return new OwnerId(claimant.getSession(), claimant.getOwner());
    }

    /// Checks that a request has a number, and returns the number. Without a number, the client
    /// could not retry the request safely.
    static long requestNumber(long request) {
        require(request != 0, "the request has no number: give each request of a claimant a new one");
        return request;
    }

    static List<ResourceRequest> resources(List<Resource> resources) {
        return resources.stream().map(ResourceMessages::resource).toList();
    }

    /// Converts a resource in a request, and validates its permits.
    public static ResourceRequest resource(Resource resource) {
        ResourceType type = type(resource.getKind());
        int permits = resource.getPermits();
        boolean isLock = type == ResourceType.LOCK || type == ResourceType.ELECTION;
        require(!isLock || permits <= 1, permits + " permits of a lock: use 0 for exclusive or 1 for shared access");
        boolean isExclusive = permits == 0 && isLock;
        return new ResourceRequest(type, Bytes.utf8(resource.getName()), isExclusive ? ResourceRequest.ALL : permits);
    }

    /// Validates a name in a read request and converts it to bytes. The names in write requests are
    /// validated before the write is proposed.
    static Bytes name(String text) {
        Bytes name = Bytes.utf8(text);
        ResourceId.validateName(name);
        return name;
    }

    static ResourceId resourceId(ResourceKind kind, String name) {
        return new ResourceId(type(kind), name(name));
    }

    static ResourceKind kind(ResourceType type) {
        return ResourceKind.valueOf(type.name());
    }

    static ResourceType type(ResourceKind kind) {
        return switch (kind) {
            case LOCK -> ResourceType.LOCK;
            case SEMAPHORE -> ResourceType.SEMAPHORE;
            case ELECTION -> ResourceType.ELECTION;
            case BARRIER -> ResourceType.BARRIER;
            case UNRECOGNIZED ->
                throw CoordinationReason.INVALID.because("unknown kind of resource: upgrade the server");
        };
    }

    /// Returns the approximate time of a revision in milliseconds since 1970; 0 if it is unknown.
    long since(long revision) {
        return times.firstSeenMillis(revision, nowMillis);
    }

    /// Returns the holders and waiters of a resource as a message.
    ///
    /// @param limit the maximum number of holders, and also of waiters, in the message
    ResourceState state(ResourceId resource, int limit) {
        var queries = new CoordinationQueries(keys);
        var status = queries.status(resource, limit);
        ResourceState.Builder message = ResourceState.newBuilder()
                .setRevision(keys.revision())
                .setPermits(status.permits())
                .setHoldersTotal(status.holdersCount())
                .setWaitingTotal(status.waitingCount());
        for (CoordinationQueries.Holder holder : status.holders()) {
            message.addHolders(Holder.newBuilder()
                    .setClaimant(claimant(holder.ownerId()))
                    .setToken(holder.token())
                    .setAlone(holder.exclusive())
                    .setShared(holder.shared())
                    .setSinceMillis(since(holder.token()))
                    .setClient(client(holder.ownerId().session()))
                    .setLabel(queries.labelOf(holder.ownerId().session()))
                    .setValue(ByteStrings.toByteString(holder.value())));
        }
        for (CoordinationQueries.QueuedOwner each : status.inLine()) {
            message.addWaiting(Waiter.newBuilder()
                    .setClaimant(claimant(each.ownerId()))
                    .setPlace(each.place())
                    .setPermits(each.units() == ResourceRequest.ALL ? 0 : each.units())
                    .setPriority(each.priority())
                    .setSinceMillis(since(each.place()))
                    .setClient(client(each.ownerId().session()))
                    .setLabel(queries.labelOf(each.ownerId().session())));
        }
        return message.build();
    }

    /// Describes the client that has opened a session, as far as the caller may see it.
    SessionClient client(long session) {
        return privacy.shown(client(keys, session).build());
    }

    static SessionClient.Builder client(KeyspaceView keys, long session) {
        var description = CoordinationTables.SESSIONS.get(keys, session);
        var client = description == null ? null : description.client();
        var message = SessionClient.newBuilder().setUser(description == null ? "" : description.user());
        return client == null
                ? message
                : message.setHost(client.host())
                        .setApplication(client.application())
                        .setAddress(client.address());
    }

    private static Claimant claimant(OwnerId owner) {
        return Claimant.newBuilder()
                .setSession(owner.session())
                .setOwner(owner.owner())
                .build();
    }
}
