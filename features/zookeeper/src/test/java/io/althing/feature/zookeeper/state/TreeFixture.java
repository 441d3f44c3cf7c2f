package io.althing.feature.zookeeper.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A store in memory with the module, and short methods for tests.
final class TreeFixture {
    static final List<AclEntry> OPEN = List.of(AclEntry.ANYONE);
    static final Bytes PASSWORD = Bytes.utf8("0123456789abcdef");
    static final Identity ADDRESS = new Identity("ip", "10.1.2.3");

    final ZooKeeperModule module = ZooKeeperModule.MACHINE;
    final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module, new LeaseEnder()));
    private long index;

    /// Of the requests that follow.
    long timeMillis = 1_000;
    List<Identity> identities = List.of(ADDRESS);

    /// A module whose requests are the id of a lease, which it ends.
    static final class LeaseEnder implements StateMachineModule {
        static Command.ModuleRequest end(long lease) {
            return new Command.ModuleRequest(200, List.of(), false, Bytes.utf8(Long.toString(lease)));
        }

        @Override
        public int number() {
            return 200;
        }

        @Override
        public String name() {
            return "lease-ender";
        }

        @Override
        public ModuleResponse apply(Command.ModuleRequest moduleRequest, Workspace keys) {
            keys.endLease(Long.parseLong(moduleRequest.request().toString()));
            return new ModuleResponse() {};
        }
    }

    CommandResult apply(Command command) {
        return store.apply(1, ++index, timeMillis, List.of(command)).getFirst();
    }

    ZooKeeperResponse send(ZooKeeperRequest request) {
        var response = (ZooKeeperResponse) ((CommandResult.ModuleResult) apply(request.command())).response();
        store.publish();
        return response;
    }

    SessionAttachment open() {
        var request = new ZooKeeperRequest.CreateSession(Duration.ofSeconds(10), PASSWORD, "client:1");
        return ((ZooKeeperResponse.Attached) send(request)).session();
    }

    void expire(SessionAttachment session) {
        apply(new Command.ExpireLeases(1, List.of(session.session())));
        store.publish();
    }

    ZooKeeperResponse write(SessionAttachment session, TreeOperation... operations) {
        return send(new ZooKeeperRequest.Write(session, identities, operations.length > 1, List.of(operations)));
    }

    /// Executes one operation that succeeds.
    ZooKeeperResponse.OperationResult done(SessionAttachment session, TreeOperation operation) {
        var response = write(session, operation);
        assertThat(response).isInstanceOf(ZooKeeperResponse.Done.class);
        return ((ZooKeeperResponse.Done) response).results().getFirst();
    }

    /// Executes operations of which one fails.
    ZooKeeperError error(SessionAttachment session, TreeOperation... operations) {
        var response = write(session, operations);
        assertThat(response).isInstanceOf(ZooKeeperResponse.Failed.class);
        return ((ZooKeeperResponse.Failed) response).error();
    }

    String create(SessionAttachment session, String path) {
        return done(session, node(path)).path();
    }

    static TreeOperation.Create node(String path) {
        return node(path, NodeKind.PERSISTENT);
    }

    static TreeOperation.Create node(String path, NodeKind kind) {
        return new TreeOperation.Create(path, Bytes.EMPTY, OPEN, kind, false, 0);
    }

    static TreeOperation.Create sequential(String path) {
        return new TreeOperation.Create(path, Bytes.EMPTY, OPEN, NodeKind.PERSISTENT, true, 0);
    }

    static TreeOperation.Create withAcl(String path, AclEntry... acl) {
        return new TreeOperation.Create(path, Bytes.EMPTY, List.of(acl), NodeKind.PERSISTENT, false, 0);
    }

    static TreeOperation.Create withTtl(String path, long ttlMillis) {
        return new TreeOperation.Create(path, Bytes.EMPTY, OPEN, NodeKind.TTL, false, ttlMillis);
    }

    static TreeOperation.Delete delete(String path) {
        return new TreeOperation.Delete(path, TreeOperation.ANY_VERSION);
    }

    static TreeOperation.SetData data(String path, @Nullable String data) {
        return new TreeOperation.SetData(path, data == null ? null : Bytes.utf8(data), TreeOperation.ANY_VERSION);
    }

    ZnodeTree tree() {
        return new ZnodeTree(store.keys(ZooKeeperModule.NUMBER));
    }

    Znode find(String path) {
        var znode = tree().find(path);
        assertThat(znode).as(path).isNotNull();
        return znode;
    }

    NodeStat stat(String path) {
        return find(path).stat();
    }

    TreeEvents lastEvents() {
        var pair = store.keys(ZooKeeperModule.NUMBER).get(TreeEvents.KEY);
        return pair == null ? TreeEvents.NONE : TreeEvents.of(pair);
    }

    void checkInvariants() {
        module.checkInvariants(store.keys(ZooKeeperModule.NUMBER));
    }
}
