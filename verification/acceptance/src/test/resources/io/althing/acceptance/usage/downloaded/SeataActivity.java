package io.althing.acceptance.usage.client;

import java.nio.file.Files;
import java.util.concurrent.Callable;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.core.rpc.netty.RmNettyRemotingClient;
import org.apache.seata.rm.DefaultResourceManager;
import org.apache.seata.rm.RMClient;
import org.apache.seata.tm.TMClient;
import org.apache.seata.tm.api.GlobalTransactionContext;

/// Uses Seata's transaction manager and its resource manager, as the proxy of a data source does.
public final class SeataActivity implements KnownActivity {
    private static final String GROUP = "shop";
    private static final String DATABASE = "jdbc:mysql://db/shop";

    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        Files.writeString(player.folder().resolve("registry.conf"), """
                registry.type = "file"
                config.type = "file"
                config.file.name = "file.conf"
                """);
        Files.writeString(player.folder().resolve("file.conf"), """
                service.vgroupMapping.%s = "default"
                service.default.grouplist = "%s"
                """.formatted(GROUP, player.address("seata")));
        TMClient.init(player.application(), GROUP);
        RMClient.init(player.application(), GROUP);
        var transaction = GlobalTransactionContext.createNew();
        transaction.begin(600_000, "order");
        String xid = transaction.getXid();

        var resources = DefaultResourceManager.get();
        Player.repeat(WRITES, () -> resources.branchRegister(BranchType.AT, DATABASE, null, xid, null, "orders:1"));
        Player.repeat(READS, () -> resources.lockQuery(BranchType.AT, DATABASE, xid, "orders:2"));
        RmNettyRemotingClient.getInstance().registerResource("DEFAULT", DATABASE);
        useAgain = () -> resources.lockQuery(BranchType.AT, DATABASE, xid, "orders:2");
        Player.expectRefusal(() -> resources.branchRegister(BranchType.AT, "bank-secret", null, xid, null, "a:1"));
    }

    @Override
    public void causeLoad() throws Exception {
        // The client asks for locks only on a thread with a transaction.
        RootContext.bindGlobalLockFlag();
        useAgain.call();
    }
}
