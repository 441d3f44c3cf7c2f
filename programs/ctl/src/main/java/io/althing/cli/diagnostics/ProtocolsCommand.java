package io.althing.cli.diagnostics;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The command `protocols`. It shows the traffic of each protocol, or its clients, summed over all
/// members, like the first page of the console.
public final class ProtocolsCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private boolean showsClients;

    public ProtocolsCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.flag("--clients", "show who is connected; needs the role root", value -> showsClients = value);
    }

    @Override
    public Integer call() {
        JsonObject traffic = fetch("/ui/protocols");
        if (showsClients) {
            showClients(fetch("/ui/clients"));
        } else if (commonOptions.isStructured()) {
            objects(traffic, "protocols").forEach(commonOptions::print);
        } else {
            showProtocols(traffic);
        }
        List<String> silent = texts(traffic, "silent").toList();
        silent.forEach(each -> commonOptions.printNote(each + " does not respond, so its clients are not counted"));
        return silent.isEmpty() ? 0 : CommandFailure.FAILED;
    }

    /// Requests a console path from the first member that responds. One member is enough, because
    /// it collects the counts of all members.
    private JsonObject fetch(String path) {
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

    private void showProtocols(JsonObject traffic) {
        try (TextTable table =
                commonOptions.table("PROTOCOL", "CONNECTIONS", "REQUESTS/S", "REQUESTS", "ERRORS", "ADDRESSES")) {
            objects(traffic, "protocols").forEach(each -> {
                String name = each.get("name").getAsString();
                if (each.getAsJsonArray("members").isEmpty()) {
                    table.row(name, "-", "-", "-", "-", "off; start members with --protocols " + name);
                    return;
                }
                table.row(
                        name,
                        each.get("connections").getAsString(),
                        String.format(
                                Locale.ROOT,
                                "%.1f",
                                each.get("requestsPerSecond").getAsDouble()),
                        each.get("requests").getAsString(),
                        each.get("errors").getAsString(),
                        objects(each, "members")
                                .flatMap(member -> texts(member, "addresses"))
                                .map(EscapedText::cell)
                                .collect(Collectors.joining(",")));
            });
        }
    }

    private void showClients(JsonObject response) {
        List<JsonObject> clients = new ArrayList<>();
        objects(response, "members")
                .forEach(member -> objects(member, "clients").forEach(client -> {
                    client.add("member", member.get("member"));
                    clients.add(client);
                }));
        clients.sort((one, other) -> one.get("protocol")
                .getAsString()
                .compareTo(other.get("protocol").getAsString()));
        if (commonOptions.isStructured()) {
            clients.forEach(commonOptions::print);
            return;
        }
        try (TextTable table = commonOptions.table("PROTOCOL", "ADDRESS", "USER", "CONNECTIONS", "SINCE", "MEMBER")) {
            clients.forEach(each -> table.row(
                    each.get("protocol").getAsString(),
                    cell(each.get("address").getAsString()),
                    cell(texts(each, "users").collect(Collectors.joining(","))),
                    each.get("connections").getAsString(),
                    InstantFormat.of(
                            Instant.ofEpochMilli(each.get("sinceMillis").getAsLong())),
                    cell(each.get("member").getAsString())));
        }
    }

    private static String cell(String text) {
        return text.isEmpty() ? "-" : EscapedText.cell(text);
    }

    private static Stream<JsonObject> objects(JsonObject parent, String field) {
        return parent.getAsJsonArray(field).asList().stream().map(JsonElement::getAsJsonObject);
    }

    private static Stream<String> texts(JsonObject parent, String field) {
        return parent.getAsJsonArray(field).asList().stream().map(JsonElement::getAsString);
    }
}
