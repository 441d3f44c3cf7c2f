package io.althing.feature.stacks.service;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.SessionClient;
import io.althing.feature.stacks.state.StackChange;
import io.althing.feature.stacks.state.StackModule;
import io.althing.feature.stacks.state.StackNames;
import io.althing.feature.stacks.state.StackOperation;
import io.althing.feature.stacks.state.StackTables;
import io.althing.platform.lock.ForcedRelease;
import io.althing.platform.lock.LockPage;
import io.althing.platform.lock.LockReader;
import io.althing.platform.lock.LockSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Contributes the locks of Terraform's states to the list of all locks.
public final class StateLocks implements LockSource {
    private static final HeldLockKind KIND =
            HeldLockKind.newBuilder().setKind("terraform").build();

    @Override
    public HeldLockKind kind() {
        return KIND;
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        page.scan(
                StackTables.LOCKS.startingWith(page.prefix()),
                reader.scope().keys(StackModule.NUMBER),
                row -> page.addNamed(this, Bytes.utf8(row.key())));
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        KeyspaceView keys = reader.scope().keys(StackModule.NUMBER);
        String stack = NameSource.text(name);
        if (!reader.scope().may(ReadPermission.of(StackNames.stateKey(stack)))
                || !(StackTables.LOCKS.get(keys, stack) instanceof StackTables.Holder holder)) {
            return List.of();
        }
        var holding = claim(holder.client(), holder.token(), holder.sinceMillis())
                .setToken(holder.token())
                .setExpiresAtMillis(keys.time().dateOf(holder.expiresAtMillis()));
        List<LockClaim.Builder> waiting = StackTables.queue(keys, stack).stream()
                .map(each -> claim(each.client(), each.arrival(), each.sinceMillis()))
                .toList();
        return List.of(
                reader.withClaims(LockReader.lock(this, name, "state"), List.of(holding), waiting, each -> each));
    }

    private static LockClaim.Builder claim(StackTables.Client client, long revision, long sinceMillis) {
        return LockClaim.newBuilder()
                .setId(revision + ":" + client.id())
                .setOwner(LockReader.text(Bytes.utf8(client.id())))
                .setSinceMillis(sinceMillis)
                .setLabel((client.who() + " " + client.operation()).strip())
                .setClient(SessionClient.newBuilder().setUser(client.user()).setAddress(client.address()));
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        String stack = NameSource.text(name);
        return ReadPermission.toWrite(StackNames.stateKey(stack))
                .or(ReadPermission.toWrite(StackNames.adminKey(stack)));
    }

    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        var unlock = new StackChange.ForceUnlock(release.holder().getId().split(":", 2)[1]);
        return release.write(StackModule.MACHINE.command(
                new StackOperation.Request(NameSource.text(release.name()), release.user(), unlock)));
    }
}
