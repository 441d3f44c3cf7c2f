package io.althing.feature.coordination.service;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.LockClaim;
import io.althing.feature.coordination.state.CoordinationModule;
import io.althing.feature.coordination.state.CoordinationQueries;
import io.althing.feature.coordination.state.CoordinationRequest;
import io.althing.feature.coordination.state.CoordinationTables;
import io.althing.feature.coordination.state.OwnerId;
import io.althing.feature.coordination.state.ResourceId;
import io.althing.feature.coordination.state.ResourceRequest;
import io.althing.feature.coordination.state.ResourceType;
import io.althing.platform.lock.ForcedRelease;
import io.althing.platform.lock.LockPage;
import io.althing.platform.lock.LockReader;
import io.althing.platform.lock.LockSource;
import io.althing.platform.read.ReadPermission;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/// Contributes one type of native resource to the list of all locks.
public record NativeLocks(ResourceType type) implements LockSource {
    @Override
    public HeldLockKind kind() {
        return HeldLockKind.newBuilder()
                .setKind(type.name().toLowerCase(Locale.ROOT))
                .build();
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        page.scan(
                CoordinationTables.RESOURCES.startingWith(type, Bytes.utf8(page.prefix())),
                reader.scope().keys(CoordinationModule.NUMBER),
                row -> page.addNamed(this, row.key().name()));
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        KeyspaceView keys = reader.scope().keys(CoordinationModule.NUMBER);
        var resource = new ResourceId(type, name);
        if (!reader.scope().may(ReadPermission.of(PermissionSpace.COORDINATION, name))
                || !CoordinationTables.RESOURCES.contains(keys, resource)) {
            return List.of();
        }
        var status = new CoordinationQueries(keys).status(resource, reader.claimsMax());
        var lock = LockReader.lock(this, name, kind().getKind())
                .setPermits(status.permits())
                .setHoldersTotal(status.holdersCount())
                .setWaitingTotal(status.waitingCount());
        for (CoordinationQueries.Holder each : status.holders()) {
            lock.addHolders(claim(reader, keys, each.ownerId(), each.token()).setShared(each.exclusive() == 0));
        }
        for (CoordinationQueries.QueuedOwner each : status.inLine()) {
            lock.addWaiting(claim(reader, keys, each.ownerId(), each.place())
                    .clearToken()
                    .setShared(each.units() != ResourceRequest.ALL));
        }
        return List.of(lock.build());
    }

    private static LockClaim.Builder claim(LockReader reader, KeyspaceView keys, OwnerId owner, long revision) {
        reader.charge(LockReader.VALUE_WORK);
        String session = Long.toHexString(owner.session());
        return LockClaim.newBuilder()
                .setId(revision + ":" + session + ":" + owner.owner())
                .setOwner(LockReader.text(Bytes.utf8(owner.owner())))
                .setSession(session)
                .setToken(revision)
                .setSinceMillis(reader.timeOf(revision))
                .setLabel(new CoordinationQueries(keys).labelOf(owner.session()))
                .setClient(ResourceMessages.client(keys, owner.session()));
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        return ReadPermission.toWrite(PermissionSpace.COORDINATION, name);
    }

    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        LockClaim holder = release.holder();
        var owner = new OwnerId(
                Long.parseUnsignedLong(holder.getSession(), 16), holder.getId().split(":", 3)[2]);
        return release.write(CoordinationModule.MACHINE.command(new CoordinationRequest.ForceRelease(
                owner, new ResourceId(type, release.name()), holder.getToken(), release.user())));
    }
}
