package io.althing.acceptance.reach.client;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.discovery.registry.RegistryFactory;
import org.apache.seata.tm.TMClient;
import org.apache.seata.tm.api.GlobalTransactionContext;

/// Uses Seata's transaction manager. It gets the coordinators from a fixed list, or from Nacos'
/// registry.
public final class SeataUse implements ClientUse {
    private static final String GROUP = "shop";

    private boolean isInitialised;

    @Override
    public void run(Target target, String value) throws Exception {
        boolean usesRegistry = target.client().equals("seata-nacos");
        if (!isInitialised) {
            Files.writeString(target.folder().resolve("registry.conf"), """
                registry.type = "%s"
                registry.nacos.serverAddr = "%s"
                registry.nacos.group = "SEATA_GROUP"
                config.type = "file"
                config.file.name = "file.conf"
                """.formatted(usesRegistry ? "nacos" : "file", String.join(",", target.addresses(8848))));
            Files.writeString(target.folder().resolve("file.conf"), """
                service.vgroupMapping.%s = "default"
                service.default.grouplist = "%s"
                """.formatted(GROUP, String.join(";", target.addresses(8091))));
            TMClient.init(target.name(), GROUP);
            isInitialised = true;
        }
        if (usesRegistry) {
            List<InetSocketAddress> coordinators = RegistryFactory.getInstance().lookup(GROUP);
            target.dial(coordinators == null ? List.of() : coordinators, false);
        }
        RootContext.unbind();
        var transaction = GlobalTransactionContext.createNew();
        transaction.begin(60_000, value);
        transaction.commit();
        Target.expect(GlobalStatus.Committed, transaction::getLocalStatus);
    }
}
