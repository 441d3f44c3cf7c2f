package io.althing.cli.services;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.discovery.HealthCheck;
import io.althing.client.discovery.InstanceOptions;
import java.util.List;
import java.util.Map;

/// The command `services register`. It registers a service instance for a program that cannot
/// register itself.
final class RegisterCommand extends ClusterCommand {
    private final Argument<String> service = parameter(ServiceCommands.SERVICE);
    private final Argument<String> address = parameter("HOST:PORT", "where clients reach it");
    private final Argument<String> id = option("--id", "ID", "HOST:PORT by default");
    private final Argument<String> node = option("--node", "NODE", "the registered node that it runs on");
    private final Argument<List<String>> tags = repeatedOption("--tag", "TAG", "can be repeated");
    private final Argument<Map<String, String>> labels =
            mapOption("--label", "NAME=VALUE", "such as zone=a; can be repeated");
    private final Argument<Integer> weight = option("--weight", "N", "its share of the calls; 1 by default", 1);
    private final Argument<String> http = option("--http", "URL", "health check: GET returns 200 to 299", String.class);
    private final Argument<String> tcp =
            option("--tcp", "HOST:PORT", "health check: a connection can be opened", String.class);
    private final Argument<String> grpc =
            option("--grpc", "HOST:PORT[/NAME]", "health check: gRPC's health service reports SERVING", String.class);

    @Override
    protected void execute(Althing althing) {
        InstanceOptions options = options();
        String on = althing.serviceAdmin().register(options).await();
        String name = id.get().isEmpty() ? address.get() : id.get();
        commonOptions.print(
                "registered " + name + " of " + service + " on the node " + on,
                Json.of("service", service.get()).with("instance", name).with("node", on));
    }

    private InstanceOptions options() {
        int colon = address.get().lastIndexOf(':');
        String host =
                colon < 0 ? address.get() : address.get().substring(0, colon).replaceAll("^\\[|]$", "");
        InstanceOptions options = InstanceOptions.of(service.get(), host, port(colon))
                .node(node.get())
                .tags(tags.get())
                .weight(weight.get());
        options = id.get().isEmpty() ? options : options.id(id.get());
        for (Map.Entry<String, String> label : labels.get().entrySet()) {
            options = options.label(label.getKey(), label.getValue());
        }
        options = !http.isPresent() ? options : options.check(HealthCheck.http(http.get()));
        options = !tcp.isPresent() ? options : options.check(HealthCheck.tcp(tcp.get()));
        return !grpc.isPresent() ? options : options.check(HealthCheck.grpc(grpc.get()));
    }

    private int port(int colon) {
        try {
            int port = Integer.parseInt(address.get().substring(colon + 1));
            if (colon > 0 && port >= 0 && port <= 65_535) {
                return port;
            }
        } catch (NumberFormatException e) {
            // Reported below.
        }
        throw CommandFailure.misused("the address must be HOST:PORT, such as 10.0.0.7:8080, not " + address);
    }
}
