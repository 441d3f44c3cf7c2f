package io.althing.platform.state;

import io.althing.store.auth.AuthState;
import io.althing.store.auth.User;
import io.althing.store.auth.UserRole;
import io.althing.store.cluster.LostWrites;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.data.WorkBudget;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import io.althing.store.watch.KeyEvent;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A part of a keyspace that behaves like a separate keyspace. It lets a feature store several
/// independent copies of another state machine's tables: one for each key of a table from
/// [Table#ofSubspaces]. Rows in a subspace cannot have leases. Immutable.
public final class Subspace {
    private final Bytes prefix;

    /// The placeholder value type of a table of subspaces. That table cannot decode its rows; only
    /// the tables inside a subspace can.
    public record Rows() {}

    public <K> Subspace(Table<K, Rows> table, K key) {
        this.prefix = table.bytesOf(key);
    }

    /// Returns a view that reads only this subspace of `keys`.
    public KeyspaceView in(KeyspaceView keys) {
        return new View(keys);
    }

    /// Returns a workspace that reads and changes only this subspace of `keys`.
    public Workspace in(Workspace keys) {
        return new Changes(keys);
    }

    /// Converts a range inside this subspace to the range in the whole keyspace, for example to
    /// watch it.
    public KeyRange outer(KeyRange range) {
        Bytes to = range.to();
        return new KeyRange(
                outer(range.from()), to == null ? KeyRange.prefix(prefix).to() : outer(to));
    }

    /// Converts an event from a watch of an [#outer(KeyRange)] range, so that the tables in this
    /// subspace can decode it.
    public KeyEvent inner(KeyEvent event) {
        KeyValue previous = event.previous();
        return new KeyEvent(event.isDelete(), inner(event.pair()), previous == null ? null : inner(previous));
    }

    private Bytes outer(Bytes key) {
        byte[] whole = Arrays.copyOf(prefix.array(), prefix.length() + key.length());
        System.arraycopy(key.array(), 0, whole, prefix.length(), key.length());
        return Bytes.wrap(whole);
    }

    private KeyValue inner(KeyValue pair) {
        Bytes key = Bytes.wrap(Arrays.copyOfRange(
                pair.key().array(), prefix.length(), pair.key().length()));
        return new KeyValue(key, pair.createRevision(), pair.modRevision(), pair.version(), pair.value(), 0);
    }

    private class View implements KeyspaceView {
        private final KeyspaceView keys;

        View(KeyspaceView keys) {
            this.keys = keys;
        }

        @Override
        public int featureLevel() {
            return keys.featureLevel();
        }

        @Override
        public ClusterTime time() {
            return keys.time();
        }

        @Override
        public WorkBudget budget() {
            return keys.budget();
        }

        @Override
        public long revision() {
            return keys.revision();
        }

        @Override
        public @Nullable KeyValue get(Bytes key) {
            KeyValue pair = keys.get(outer(key));
            return pair == null ? null : inner(pair);
        }

        @Override
        public List<KeyValue> range(KeyRange range, int limit) {
            return keys.range(outer(range), limit).stream()
                    .map(Subspace.this::inner)
                    .toList();
        }

        @Override
        public List<KeyValue> rangeWithoutValues(KeyRange range, int limit) {
            return keys.rangeWithoutValues(outer(range), limit).stream()
                    .map(Subspace.this::inner)
                    .toList();
        }

        @Override
        public int count(KeyRange range) {
            return keys.count(outer(range));
        }

        @Override
        public Bytes secret() {
            return keys.secret();
        }

        @Override
        public boolean hasLease(long id) {
            return false;
        }

        @Override
        public boolean hasClientLease(long id) {
            return false;
        }

        @Override
        public List<Bytes> leaseKeys(long id) {
            return List.of();
        }
    }

    private final class Changes extends View implements Workspace {
        private static final String NO_LEASES = "a subspace has no leases";

        private final Workspace workspace;

        Changes(Workspace workspace) {
            super(workspace);
            this.workspace = workspace;
        }

        @Override
        public long nextRevision() {
            return workspace.nextRevision();
        }

        @Override
        public long term() {
            return workspace.term();
        }

        @Override
        public LostWrites lostWrites() {
            return workspace.lostWrites();
        }

        @Override
        public void put(Bytes key, Bytes value, long lease) {
            if (lease != 0) {
                throw new IllegalStateException(NO_LEASES);
            }
            workspace.put(outer(key), value);
        }

        @Override
        public void delete(Bytes key) {
            workspace.delete(outer(key));
        }

        @Override
        public long grantLease(Duration ttl) {
            throw new IllegalStateException(NO_LEASES);
        }

        @Override
        public void grantLease(long id, Duration ttl) {
            throw new IllegalStateException(NO_LEASES);
        }

        @Override
        public void endLease(long id) {}

        @Override
        public long accountOf(Bytes key) {
            return workspace.accountOf(outer(key));
        }

        @Override
        public RangeUse useOf(KeyRange range, int samplesMax) {
            return workspace.useOf(outer(range), samplesMax);
        }

        @Override
        public boolean isAccountFull(long account) {
            return workspace.isAccountFull(account);
        }

        @Override
        public boolean isAccountOverdrawn(long account) {
            return workspace.isAccountOverdrawn(account);
        }

        @Override
        public void useQuotaReserve() {
            workspace.useQuotaReserve();
        }

        @Override
        public boolean isGrowthLimited() {
            return workspace.isGrowthLimited();
        }

        @Override
        public void runOutsideQuota(Runnable work) {
            workspace.runOutsideQuota(work);
        }

        @Override
        public <T> T onAccount(long account, Supplier<T> work) {
            return workspace.onAccount(account, work);
        }

        @Override
        public AuthState auth() {
            return workspace.auth();
        }

        @Override
        public void replaceUsersAndRoles(SortedMap<String, User> users, SortedMap<String, UserRole> roles) {
            workspace.replaceUsersAndRoles(users, roles);
        }

        @Override
        public Runnable savepoint() {
            return workspace.savepoint();
        }
    }
}
