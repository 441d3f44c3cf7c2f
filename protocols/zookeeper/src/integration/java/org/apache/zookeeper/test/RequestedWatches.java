package org.apache.zookeeper.test;

import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.TestableZooKeeper;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.MockServerCnxn;
import org.apache.zookeeper.server.NIOServerCnxnFactory;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.ZKDatabase;
import org.apache.zookeeper.server.ZooKeeperServer;

/// Some tests look into the memory of ZooKeeper's server to see whether a session has a watch. This
/// object has the methods that they call, and sends the question to the server as a request of that
/// session.
final class RequestedWatches extends NIOServerCnxnFactory {
    private static final Pattern TOTAL = Pattern.compile("Total watches:(\\d+)");

    private final ClientBase.HostPort server;
    private final List<TestableZooKeeper> clients;

    /// @param clients those whose watches can be looked up; the list may change
    RequestedWatches(ClientBase.HostPort server, List<TestableZooKeeper> clients) {
        this.server = server;
        this.clients = clients;
        setZooKeeperServer(new ZooKeeperServer() {
            @Override
            public ZKDatabase getZKDatabase() {
                return new Database();
            }
        });
    }

    @Override
    public Iterable<ServerCnxn> getConnections() {
        return clients.stream().<ServerCnxn>map(Connection::new).toList();
    }

    private static final class Connection extends MockServerCnxn {
        private final TestableZooKeeper client;

        private Connection(TestableZooKeeper client) {
            this.client = client;
        }

        @Override
        public long getSessionId() {
            return client.getSessionId();
        }
    }

    private final class Database extends ZKDatabase {
        private Database() {
            super(null);
        }

        @Override
        public DataTree getDataTree() {
            return new Tree();
        }
    }

    private final class Tree extends DataTree {
        @Override
        public boolean containsWatcher(String path, Watcher.WatcherType type, Watcher watcher) {
            RequestHeader header = new RequestHeader(0, OpCode.checkWatches);
            try {
                return ((Connection) watcher)
                                .client
                                .submitRequest(header, new CheckWatchesRequest(path, type.getIntValue()), null, null)
                                .getErr()
                        == 0;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException(e);
            }
        }

        @Override
        public int getWatchCount() {
            try {
                Matcher total = TOTAL.matcher(FourLetterWordMain.send4LetterWord(server.host, server.port, "wchs"));
                return total.find() ? Integer.parseInt(total.group(1)) : -1;
            } catch (IOException | X509Exception.SSLContextException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
