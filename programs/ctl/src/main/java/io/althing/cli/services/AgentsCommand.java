package io.althing.cli.services;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.client.Althing;
import io.althing.client.discovery.ServiceAdmin.RegisteredNode;
import java.util.List;

/// Shows the agents, which run beside applications.
public final class AgentsCommand extends ClusterCommand {
    /// The label that agents set on their nodes.
    private static final String AGENT = "althing-agent";

    private final Argument<Boolean> isAll = flag("--all", "all registered nodes, also those without an agent");
    private final Argument<String> address = option(
            "--at",
            "HOST:PORT",
            "ask the agent with this HTTP address, not the cluster: it shows which agents it suspects");

    @Override
    public Integer call() throws Exception {
        if (address.get().isEmpty()) {
            return super.call();
        }
        AgentRing.show(address.get(), commonOptions);
        return 0;
    }

    @Override
    protected void execute(Althing althing) {
        List<RegisteredNode> all =
                althing.serviceAdmin().nodes(isAll.get() ? "" : AGENT).await();
        listing(all)
                .fields("node", "address", "health", "instances")
                .printOr(isAll.get() ? "there are no nodes" : "there are no agents; --all shows all nodes");
        List<String> reasons = all.stream()
                .flatMap(each -> each.failing().stream())
                .map(InstanceFormat::line)
                .toList();
        if (!reasons.isEmpty() && !commonOptions.isStructured()) {
            commonOptions.print("");
            reasons.forEach(commonOptions::print);
        }
    }
}
