package io.althing.cli.services;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.discovery.ServiceAdmin.RegisteredNode;
import java.util.List;

/// Shows the agents, which run beside applications.
public final class AgentsCommand extends ClusterCommand {
    /// The label that agents set on their nodes.
    private static final String AGENT = "althing-agent";

    private boolean isAll;
    private String address = "";

    public AgentsCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.flag("--all", "all registered nodes, also those without an agent", value -> isAll = value);
        arguments.option(
                "--at",
                "HOST:PORT",
                "ask the agent with this HTTP address, not the cluster: it shows which agents it suspects",
                value -> address = value);
    }

    @Override
    public Integer call() throws Exception {
        if (address.isEmpty()) {
            return super.call();
        }
        AgentRing.show(address, commonOptions);
        return 0;
    }

    @Override
    protected void execute(Althing althing) {
        List<RegisteredNode> all =
                althing.serviceAdmin().nodes(isAll ? "" : AGENT).await();
        if (commonOptions.isStructured()) {
            all.forEach(each -> commonOptions.print(Json.object(
                    "node",
                    each.name(),
                    "address",
                    each.address(),
                    "health",
                    InstanceFormat.word(each.health()),
                    "instances",
                    each.instances(),
                    "labels",
                    each.labels(),
                    "failing",
                    InstanceFormat.json(each.failing()))));
            return;
        }
        if (all.isEmpty()) {
            commonOptions.printNote(isAll ? "there are no nodes" : "there are no agents; --all shows all nodes");
            return;
        }
        try (TextTable textTable = commonOptions.table("NODE", "ADDRESS", "HEALTH", "INSTANCES")) {
            all.forEach(each -> textTable.row(
                    EscapedText.cell(each.name()),
                    EscapedText.cell(each.address()),
                    InstanceFormat.word(each.health()),
                    String.valueOf(each.instances())));
        }
        List<String> reasons = all.stream()
                .flatMap(each -> each.failing().stream())
                .map(InstanceFormat::line)
                .toList();
        if (!reasons.isEmpty()) {
            commonOptions.print("");
            reasons.forEach(commonOptions::print);
        }
    }
}
