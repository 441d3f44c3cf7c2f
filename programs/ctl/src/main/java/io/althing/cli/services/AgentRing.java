package io.althing.cli.services;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.Listing;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.JsonInput;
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
        new Listing<>(commonOptions, read(address, commonOptions).elements())
                .json(Json::from)
                .column("NODE", agent -> agent.path("Name"))
                .column(
                        "ADDRESS",
                        agent -> agent.path("Addr").asText() + ":"
                                + agent.path("Port").asText())
                .column("STATE", agent -> agent.path("State"))
                .column("INCARNATION", agent -> agent.path("Incarnation"))
                .print();
    }

    private static JsonNode read(String address, CommonOptions commonOptions) {
        String base = address.contains("://") ? address : "http://" + address;
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(base + "/v1/agent/members"))
                    .timeout(commonOptions.timeout())
                    .build();
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != OK) {
                throw CommandFailure.failed(address + " answers " + response.statusCode() + ": " + response.body());
            }
            JsonNode agents = JsonInput.parse(response.body());
            if (!agents.isArray()) {
                throw new IllegalArgumentException("not a list");
            }
            return agents;
        } catch (IOException e) {
            throw CommandFailure.failed("the agent at " + address + " does not respond: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CommandFailure.failed("interrupted");
        } catch (IllegalArgumentException e) {
            throw CommandFailure.failed("there is no agent at " + address + ": its response is no list of agents");
        }
    }
}
