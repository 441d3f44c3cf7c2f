package io.althing.feature.consul.service;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KvEntry;
import io.althing.feature.consul.state.KvOperation;
import io.althing.platform.history.ChangeSource;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Explains the changes of Consul's keys, and restores their values and flags.
public record ConsulKeyChanges(ConsulKeysService service) implements ChangeSource.Versioned {
    @Override
    public String kind() {
        return "consul-key";
    }

    @Override
    public int keyspace() {
        return ConsulModule.NUMBER;
    }

    @Override
    public @Nullable Subject describe(Scope scope, Bytes key, long revision) {
        String name = KvEntry.keyOf(key);
        Bytes permissionKey = ConsulView.nameOfKey(name);
        return scope.may(ReadPermission.of(permissionKey))
                ? new Subject(Bytes.utf8(name), "", "", permissionKey)
                : null;
    }

    @Override
    public KeyRange keysOf(Bytes name) {
        return KeyRange.single(KvEntry.storedKey(NameSource.text(name)));
    }

    @Override
    public ReadPermission toRead(Bytes name) {
        return ReadPermission.of(ConsulView.nameOfKey(NameSource.text(name)));
    }

    @Override
    public ReadPermission toWrite(Bytes name) {
        return ReadPermission.toWrite(ConsulView.nameOfKey(NameSource.text(name)));
    }

    @Override
    public Bytes valueOf(Scope scope, KeyValue version) {
        return KvEntry.ofStored(version).value();
    }

    @Override
    public CompletableFuture<?> restore(Scope scope, KeyValue version, @Nullable KeyValue current) {
        KvEntry old = KvEntry.ofStored(version);
        long index = current == null ? 0 : current.modRevision();
        return service.write(
                scope.caller(),
                new KvOperation(KvOperation.Verb.CAS, old.key(), old.value(), old.flags(), index, null));
    }
}
