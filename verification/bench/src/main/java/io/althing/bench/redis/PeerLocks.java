package io.althing.bench.redis;

import com.google.protobuf.ByteString;
import io.althing.bench.client.EtcdClient;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.lock.LockGrpc;
import io.etcd.jetcd.api.lock.LockRequest;
import io.etcd.jetcd.api.lock.UnlockRequest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;

/// Implements [NamedLocks] with the usual lock recipes of etcd, ZooKeeper and MySQL.
final class PeerLocks {
    private PeerLocks() {}

    /// Locks through etcd's lock service. The client uses one lease for all its locks.
    static final class Etcd implements NamedLocks {
        private static final long LEASE_SECONDS = 600;

        private final EtcdClient client;
        private final long lease;
        private ByteString key = ByteString.EMPTY;

        Etcd(String endpoint) {
            client = new EtcdClient(endpoint);
            lease = LeaseGrpc.newBlockingStub(client.channel())
                    .leaseGrant(
                            LeaseGrantRequest.newBuilder().setTTL(LEASE_SECONDS).build())
                    .getID();
        }

        @Override
        public void lock(String name) {
            key = LockGrpc.newBlockingStub(client.channel())
                    .lock(LockRequest.newBuilder()
                            .setName(EtcdClient.bytes(name))
                            .setLease(lease)
                            .build())
                    .getKey();
        }

        @Override
        public void unlock(String name) {
            LockGrpc.newBlockingStub(client.channel())
                    .unlock(UnlockRequest.newBuilder().setKey(key).build());
        }

        @Override
        public void close() {
            client.close();
        }
    }

    /// Locks in ZooKeeper through Curator's `InterProcessMutex`.
    static final class ZooKeeper implements NamedLocks {
        private final CuratorFramework curator;
        private final Map<String, InterProcessMutex> mutexes = new HashMap<>();

        ZooKeeper(String endpoint) {
            curator = CuratorFrameworkFactory.newClient(endpoint, new ExponentialBackoffRetry(100, 3));
            curator.start();
        }

        private InterProcessMutex mutex(String name) {
            return mutexes.computeIfAbsent(name, _ -> new InterProcessMutex(curator, "/" + name));
        }

        @Override
        public void lock(String name) throws Exception {
            mutex(name).acquire();
        }

        @Override
        public void unlock(String name) throws Exception {
            mutex(name).release();
        }

        @Override
        public void close() {
            curator.close();
        }
    }

    /// Locks by inserting a database row with a unique key. A waiter retries every millisecond.
    static final class UniqueKey implements NamedLocks {
        private static final long RETRY_NANOS = 1_000_000;

        private final Connection connection;

        UniqueKey(String url) throws SQLException {
            connection = DriverManager.getConnection(url);
            try (var statement = connection.createStatement()) {
                statement.execute("SET GLOBAL innodb_flush_log_at_trx_commit = 1");
                statement.execute("CREATE DATABASE IF NOT EXISTS bench");
                statement.execute(
                        "CREATE TABLE IF NOT EXISTS bench.locks (name VARCHAR(64) PRIMARY KEY) ENGINE InnoDB");
            }
        }

        private int update(String sql, String name) throws SQLException {
            try (var statement = connection.prepareStatement(sql)) {
                statement.setString(1, name);
                return statement.executeUpdate();
            }
        }

        @Override
        public void lock(String name) throws SQLException {
            while (update("INSERT IGNORE INTO bench.locks VALUES (?)", name) == 0) {
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }

        @Override
        public void unlock(String name) throws SQLException {
            update("DELETE FROM bench.locks WHERE name = ?", name);
        }

        @Override
        public void close() throws IOException {
            try {
                connection.close();
            } catch (SQLException e) {
                throw new IOException(e);
            }
        }
    }
}
