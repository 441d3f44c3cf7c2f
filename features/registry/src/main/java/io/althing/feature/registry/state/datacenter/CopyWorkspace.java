package io.althing.feature.registry.state.datacenter;

import io.althing.feature.registry.state.RegistryView;
import io.althing.store.data.Bytes;
import io.althing.store.module.Workspace;
import java.time.Duration;

/// As [CopyKeys], for changes. A copy has no timers: the source decides what is overdue and which check
/// is flapping.
final class CopyWorkspace extends CopyKeys implements Workspace {
    private final Workspace all;

    CopyWorkspace(KeyPrefix prefix, Workspace all) {
        super(prefix, all);
        this.all = all;
    }

    @Override
    public long nextRevision() {
        return all.nextRevision();
    }

    @Override
    public int featureLevel() {
        return all.featureLevel();
    }

    @Override
    public long timeMillis() {
        return all.timeMillis();
    }

    @Override
    public void put(Bytes key, Bytes value, long lease) {
        if (!RegistryView.isCounter(key)) {
            all.put(prefix.add(key), value);
        }
    }

    @Override
    public void delete(Bytes key) {
        all.delete(prefix.add(key));
    }

    @Override
    public long grantLease(Duration ttl) {
        return 0;
    }

    @Override
    public void grantLease(long id, Duration ttl) {}

    @Override
    public void endLease(long id) {}

    @Override
    public Runnable savepoint() {
        return all.savepoint();
    }
}
