package io.althing.cli.services;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.TextTable;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/// Shows the list of agents that one agent has learned by gossip. This works even while the cluster
/// is unreachable.
final class AgentRing {
    private static final int OK = 200;

    private AgentRing() {}

    /// Requests the list from an agent and prints it.
    ///
    /// @param address the address of the agent's HTTP API
    static void show(String address, CommonOptions commonOptions) {
        JsonArray all = read(address, commonOptions);
        if (commonOptions.isStructured()) {
            all.forEach(each -> commonOptions.print(each.getAsJsonObject()));
            return;
        }
        try (TextTable textTable = commonOptions.table("NODE", "ADDRESS", "STATE", "INCARNATION")) {
            for (JsonElement each : all) {
                JsonObject agent = each.getAsJsonObject();
                textTable.row(
                        text(agent, "Name"),
                        text(agent, "Addr") + ":" + text(agent, "Port"),
                        text(agent, "State"),
                        text(agent, "Incarnation"));
            }
        }
    }

    /// Returns a field of an agent's entry, or `-` if it is missing. Fields can be missing if the
    /// address belongs to a cluster member, which serves the same path but does not gossip.
    private static String text(JsonObject agent, String name) {
        JsonElement value = agent.get(name);
        return value == null ? "-" : EscapedText.cell(value.getAsString());
    }

    private static JsonArray read(String address, CommonOptions commonOptions) {
        String base = address.contains("://") ? address : "http://" + address;
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(base + "/v1/agent/members"))
                    .timeout(commonOptions.timeout())
                    .build();
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != OK) {
                throw CommandFailure.failed(address + " answers " + response.statusCode() + ": " + response.body());
            }
            return JsonParser.parseString(response.body()).getAsJsonArray();
        } catch (IOException e) {
            throw CommandFailure.failed("the agent at " + address + " does not respond: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandFailure.failed("interrupted");
        } catch (JsonParseException | IllegalStateException e) {
            throw CommandFailure.failed("there is no agent at " + address + ": its response is no list of agents");
        }
    }
}
