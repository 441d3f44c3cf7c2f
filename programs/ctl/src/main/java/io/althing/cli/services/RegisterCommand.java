package io.althing.cli.services;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.discovery.HealthCheck;
import io.althing.client.discovery.InstanceOptions;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The command `services register`. It registers a service instance for a program that cannot
/// register itself.
final class RegisterCommand extends ClusterCommand {
    private String service = "";
    private String address = "";
    private String id = "";
    private String node = "";
    private List<String> tags = List.of();
    private Map<String, String> labels = Map.of();
    private int weight = 1;
    private @Nullable String http;
    private @Nullable String tcp;
    private @Nullable String grpc;

    RegisterCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name(
                "register",
                "Register an instance of a program that does not do so itself. It stays until `deregister`;"
                        + " with a health check, clients skip it while the check fails.");
        arguments.parameter(ServiceCommands.SERVICE, value -> service = value);
        arguments.parameter("HOST:PORT", "where clients reach it", value -> address = value);
        arguments.option("--id", "ID", "HOST:PORT by default", value -> id = value);
        arguments.option("--node", "NODE", "the registered node that it runs on", value -> node = value);
        arguments.list("--tag", "TAG", "can be repeated", String.class, value -> tags = value);
        arguments.map("--label", "NAME=VALUE", "such as zone=a; can be repeated", value -> labels = value);
        arguments.option("--weight", "N", "its share of the calls; 1 by default", int.class, value -> weight = value);
        arguments.option("--http", "URL", "health check: GET returns 200 to 299", value -> http = value);
        arguments.option("--tcp", "HOST:PORT", "health check: a connection can be opened", value -> tcp = value);
        arguments.option(
                "--grpc",
                "HOST:PORT[/NAME]",
                "health check: gRPC's health service reports SERVING",
                value -> grpc = value);
    }

    @Override
    protected void execute(Althing althing) {
        InstanceOptions options = options();
        String on = althing.serviceAdmin().register(options).await();
        String name = id.isEmpty() ? address : id;
        commonOptions.print(
                "registered " + name + " of " + service + " on the node " + on,
                "service",
                service,
                "instance",
                name,
                "node",
                on);
    }

    private InstanceOptions options() {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon).replaceAll("^\\[|]$", "");
        InstanceOptions options = InstanceOptions.of(service, host, port(colon))
                .node(node)
                .tags(tags)
                .weight(weight);
        options = id.isEmpty() ? options : options.id(id);
        for (Map.Entry<String, String> label : labels.entrySet()) {
            options = options.label(label.getKey(), label.getValue());
        }
        options = http == null ? options : options.check(HealthCheck.http(http));
        options = tcp == null ? options : options.check(HealthCheck.tcp(tcp));
        return grpc == null ? options : options.check(HealthCheck.grpc(grpc));
    }

    private int port(int colon) {
        try {
            int port = Integer.parseInt(address.substring(colon + 1));
            if (colon > 0 && port >= 0 && port <= 65_535) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw CommandFailure.misused("the address must be HOST:PORT, such as 10.0.0.7:8080, not " + address);
    }
}
