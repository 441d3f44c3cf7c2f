package io.althing.zookeeper.failover;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/// ZooKeeper's client, which also tells which server it uses.
final class Client extends ZooKeeper {
    /// @param servers `host:port`, separated by commas
    Client(String servers, int timeoutMillis, Watcher watcher) throws IOException {
        super(servers, timeoutMillis, watcher);
    }

    boolean isAt(int port) {
        return testableRemoteSocketAddress() instanceof InetSocketAddress server && server.getPort() == port;
    }

    @Override
    public void close() {
        try {
            super.close();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
