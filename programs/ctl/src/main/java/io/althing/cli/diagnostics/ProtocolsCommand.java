package io.althing.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// The command `protocols`. It shows the traffic of each protocol, or its clients, summed over all
/// members, like the first page of the console.
public final class ProtocolsCommand extends CtlCommand {
    private final Argument<Boolean> showsClients = flag("--clients", "show who is connected; needs the role root");

    @Override
    public Integer call() {
        JsonNode traffic = fetch("/ui/protocols");
        if (showsClients.get()) {
            showClients(fetch("/ui/clients"));
        } else {
            showProtocols(traffic);
        }
        List<String> silent = texts(traffic, "silent").toList();
        silent.forEach(each -> commonOptions.printNote(each + " does not respond, so its clients are not counted"));
        return silent.isEmpty() ? 0 : CommandFailure.FAILED;
    }

    /// Requests a console path from the first member that responds. One member is enough, because
    /// it collects the counts of all members.
    private JsonNode fetch(String path) {
        List<String> failures = new ArrayList<>();
        try (var client = new MemberHttpClient(commonOptions)) {
            for (String endpoint : commonOptions.addresses()) {
                try {
                    return client.console(endpoint, path);
                } catch (IOException e) {
                    failures.add(e.getMessage() == null ? endpoint + " does not respond" : e.getMessage());
                }
            }
        }
        throw CommandFailure.failed(String.join("; ", failures) + ". This command needs a member with"
                + " --enable-grpc-gateway and, while authentication is on, --user; --clients needs the role root");
    }

    private void showProtocols(JsonNode traffic) {
        listing(objects(traffic, "protocols"))
                .json(Json::from)
                .column("PROTOCOL", each -> each.get("name").asText())
                .column("CONNECTIONS", each -> count(each, "connections", "%.0f"))
                .column("REQUESTS/S", each -> count(each, "requestsPerSecond", "%.1f"))
                .column("REQUESTS", each -> count(each, "requests", "%.0f"))
                .column("ERRORS", each -> count(each, "errors", "%.0f"))
                .text(
                        "ADDRESSES",
                        each -> each.get("members").isEmpty()
                                ? "off; start members with --protocols "
                                        + each.get("name").asText()
                                : objects(each, "members")
                                        .flatMap(member -> texts(member, "addresses"))
                                        .toList())
                .print();
    }

    private void showClients(JsonNode response) {
        List<JsonNode> clients = new ArrayList<>();
        for (JsonNode member : response.get("members")) {
            member.get("clients").forEach(each -> clients.add(((ObjectNode) each).set("member", member.get("member"))));
        }
        clients.sort(Comparator.comparing(each -> each.get("protocol").asText()));
        listing(clients)
                .json(Json::from)
                .fields("protocol", "address")
                .column("USER", each -> texts(each, "users").toList())
                .fields("connections")
                .column(
                        "SINCE",
                        each -> Instant.ofEpochMilli(each.get("sinceMillis").asLong()))
                .fields("member")
                .print();
    }

    private static String count(JsonNode protocol, String field, String format) {
        return protocol.get("members").isEmpty()
                ? ""
                : String.format(Locale.ROOT, format, protocol.get(field).asDouble());
    }

    private static Stream<JsonNode> objects(JsonNode parent, String field) {
        return parent.get(field).valueStream();
    }

    private static Stream<String> texts(JsonNode parent, String field) {
        return objects(parent, field).map(JsonNode::asText);
    }
}
