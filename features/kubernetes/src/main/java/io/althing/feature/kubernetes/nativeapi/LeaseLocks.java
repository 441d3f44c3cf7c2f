package io.althing.feature.kubernetes.nativeapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.SessionClient;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.api.WriteOptions;
import io.althing.feature.kubernetes.object.ApiResource;
import io.althing.feature.kubernetes.object.Metadata;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.object.Timestamps;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.state.ObjectTables;
import io.althing.feature.kubernetes.state.StoredKey;
import io.althing.platform.ProtocolContext;
import io.althing.platform.lock.ForcedRelease;
import io.althing.platform.lock.LockPage;
import io.althing.platform.lock.LockReader;
import io.althing.platform.lock.LockSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Contributes the Leases with which Kubernetes' controllers elect their leaders to the list of all
/// locks. The name of such a lock is `NAMESPACE/NAME`.
public record LeaseLocks(ProtocolContext context) implements LockSource {
    private static final HeldLockKind KIND = HeldLockKind.newBuilder()
            .setKind("kubernetes")
            .setConvention("A Lease counts as a lock while it names a holder and is renewed in time. The heartbeats of"
                    + " nodes are left out.")
            .setMissingWaiters("Candidates poll the Lease, and are not stored.")
            .build();

    private static final ApiResource LEASES = ApiResource.LEASES;

    @Override
    public HeldLockKind kind() {
        return KIND;
    }

    @Override
    public void list(LockReader reader, LockPage page) {
        page.scan(
                ObjectTables.OBJECTS.startingWith(
                        LEASES.group(), LEASES.plural(), page.prefix().split("/", 2)[0]),
                reader.scope().keys(ObjectState.NUMBER),
                row -> page.addNamed(
                        this, Bytes.utf8(row.key().namespace() + "/" + row.key().name())));
    }

    private static StoredKey keyOf(Bytes name) {
        String[] parts = NameSource.text(name).split("/", 2);
        return new StoredKey(LEASES.group(), LEASES.plural(), parts[0], parts.length == 2 ? parts[1] : "");
    }

    private Authorization authorization() {
        return new Authorization(
                context.member().store()::auth, ObjectApis.of(context).local());
    }

    private boolean allows(Caller caller, String verb, StoredKey key, String name) {
        Authorization authorization = authorization();
        return authorization.allows(
                authorization.userOf(caller), AccessRequest.of(verb, LEASES, key.namespace(), name));
    }

    @Override
    public List<HeldLock> find(LockReader reader, Bytes name) {
        StoredKey key = keyOf(name);
        reader.charge(LockReader.VALUE_WORK);
        var row = key.namespace().equals("kube-node-lease")
                ? null
                : ObjectTables.OBJECTS.row(reader.scope().keys(ObjectState.NUMBER), key);
        if (row == null || !allows(reader.scope().caller(), "list", key, "")) {
            return List.of();
        }
        JsonNode spec =
                ObjectJson.parseObject(row.value().content().json().array()).path("spec");
        String identity = spec.path("holderIdentity").asText("");
        // Like the candidates, count from when the change was seen, because the holder's clock may be wrong.
        long seconds = spec.path("leaseDurationSeconds").asLong();
        long endMillis = seconds == 0 ? 0 : row.value().timeMillis() + 1_000 * seconds;
        if (identity.isEmpty() || endMillis != 0 && endMillis < reader.nowMillis()) {
            return List.of();
        }
        var holder = LockClaim.newBuilder()
                .setId(row.createRevision() + ":" + spec.path("acquireTime").asText("") + ":" + identity)
                .setOwner(LockReader.text(Bytes.utf8(identity)))
                .setToken(row.modRevision())
                .setSinceMillis(Math.max(0, Timestamps.millis(spec.path("acquireTime"))))
                .setExpiresAtMillis(endMillis)
                .setClient(SessionClient.newBuilder().setUser(row.value().user()));
        var lock = LockReader.lock(this, name, "election").setHasUnknownWaiters(true);
        return List.of(lock.setHoldersTotal(1).addHolders(holder).build());
    }

    @Override
    public ReadPermission toRelease(Bytes name) {
        StoredKey key = keyOf(name);
        return (_, caller) -> allows(caller, "patch", key, key.name()) ? null : CommandResult.Failure.PERMISSION_DENIED;
    }

    /// Clears the holder, as a leader does that resigns. The patch passes all checks of the API.
    @Override
    public CompletableFuture<Long> release(ForcedRelease release) {
        StoredKey key = keyOf(release.name());
        ObjectNode patch = ObjectJson.object();
        patch.putObject("metadata")
                .put("resourceVersion", Long.toString(release.holder().getToken()));
        patch.putObject("spec").put("holderIdentity", "");
        return ObjectApis.of(context)
                .forUser(authorization().userOf(release.caller()), release.auditAction())
                .patch(
                        LEASES,
                        key.namespace(),
                        key.name(),
                        ObjectApi.PatchType.MERGE,
                        patch,
                        WriteOptions.by("althing"))
                .thenApply(written -> Metadata.revision(written.object()))
                .exceptionallyCompose(KubernetesService::asNativeError);
    }
}
