package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingOperation;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.TransactionsModule;
import io.althing.feature.transactions.state.model.BranchSpec;
import io.althing.feature.zookeeper.state.AclEntry;
import io.althing.feature.zookeeper.state.NodeKind;
import io.althing.feature.zookeeper.state.TreeOperation;
import io.althing.feature.zookeeper.state.ZooKeeperModule;
import io.althing.feature.zookeeper.state.ZooKeeperRequest;
import io.althing.feature.zookeeper.state.ZooKeeperResponse;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.User;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.util.List;
import java.util.UUID;

/// What a user is refused, and what is charged to it. Needs authentication and the data of the other
/// scenarios.
record UsersScenario(Recording log) {
    private static final Caller EVE = Caller.of("eve");

    void run() {
        asRoot(new AuthChange.AddUser("eve", ""));
        asRoot(new AuthChange.AddRole("eve"));
        asRoot(new AuthChange.GrantRole("eve", "eve"));
        List.of("eve/", "key/eve/", "session/", "transaction/").forEach(this::grant);
        lockRows();
        useSessionOfRoot();
        reuseName();

        var message = new Message("", "", "", List.of(), Recording.LABELS, utf8("for eve"), 0);
        var publish = new MessagingOperation.Publish("orders", List.of(message), "", 0, 0, User.account("eve"));
        asRoot(MessagingModule.MACHINE.command(MessagingRequest.of(publish)));

        long stored = log.member.store().account(User.account("eve")).storedBytes;
        asRoot(new AuthChange.LimitUser("eve", UserLimits.of(UserLimit.STORED_BYTES, stored + 101)));
        log.writeRefused(new Command.GrantLease(2_000, Recording.LONG).onBehalfOf(EVE));
        log.writeRefused(new Command.Put(utf8("eve/a"), utf8("1"), 0, false, false, false).onBehalfOf(EVE));
        log.write(new Command.Put(utf8("eve/a"), Bytes.EMPTY, 0, false, false, false).onBehalfOf(EVE));
    }

    /// An earlier user of the name `bob` was deleted, so the lease and the ACL get stamps.
    private void reuseName() {
        asRoot(new AuthChange.AddUser("bob", ""));
        log.write(new Command.GrantLease(2_001, Recording.LONG).onBehalfOf(Caller.of("bob")));
        var acl = List.of(new AclEntry(AclEntry.ALL, "sasl", "bob"));
        var open = new ZooKeeperRequest.CreateSession(Recording.LONG, utf8("example password"), "192.0.2.3:1");
        var result = (CommandResult.ModuleResult) log.write(ZooKeeperModule.MACHINE.command(CoreScenario.ROOT, open));
        var create = new TreeOperation.Create("/bob", null, acl, NodeKind.PERSISTENT, false, 0);
        asRoot(ZooKeeperModule.MACHINE.command(new ZooKeeperRequest.Write(
                ((ZooKeeperResponse.Attached) result.response()).session(), List.of(), false, List.of(create))));
    }

    private void lockRows() {
        var branch = new BranchSpec("of eve", List.of(), null, null, Bytes.EMPTY, List.of("db^^^stock^^^2"));
        var request = TransactionRequest.of(List.of(new TransactionOperation.AddBranch("at", branch)));
        log.writeRefused(TransactionsModule.MACHINE.command(EVE, request));
        grant("transaction-resource/db");
        log.write(TransactionsModule.MACHINE.command(EVE, request));
    }

    private void useSessionOfRoot() {
        var id = new UUID(0, 45);
        var session =
                new ConsulSession(id, 45, "", "node", List.of(), List.of(), Recording.LONG, false, Recording.LONG);
        var lock = new ConsulRequest.Execute(
                List.of(new KvOperation(KvOperation.Verb.LOCK, "eve/a", Bytes.EMPTY, 0, 0, id)));
        asRoot(ConsulModule.MACHINE.command(new ConsulRequest.CreateSession(session)));
        log.writeRefused(ConsulModule.MACHINE.command(EVE, lock));
    }

    private void grant(String prefix) {
        var permission = new RangePermission(RangePermission.Access.READ_WRITE, KeyRange.prefix(utf8(prefix)));
        asRoot(new AuthChange.GrantPermission("eve", permission));
    }

    private void asRoot(Command command) {
        log.write(command.onBehalfOf(CoreScenario.ROOT));
    }
}
