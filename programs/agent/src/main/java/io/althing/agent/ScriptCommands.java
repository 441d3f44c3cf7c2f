package io.althing.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.protocol.consul.json.ServiceJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Stores the commands of the script checks that were registered at this agent, by check ID. The
/// commands are kept in a local file and not in the registry, so that no client of the registry can
/// choose what runs on this machine. Thread-safe.
final class ScriptCommands {
    private static final System.Logger LOG = System.getLogger(ScriptCommands.class.getName());

    private final Servers servers;
    private final AgentOptions options;
    private final Path file;

    /// The commands by check ID. Guarded by this. The lock is held during calls to a member, so
    /// that a newly registered check is neither run nor treated as removed before its command is
    /// stored here.
    @GuardedBy("this")
    private final Map<String, List<String>> commands = new TreeMap<>();

    ScriptCommands(Servers servers, AgentOptions options) throws IOException {
        this.servers = servers;
        this.options = options;
        this.file = options.dataDirectory().resolve("script-checks.json");
        if (Files.exists(file)) {
            try {
                var stored = JsonTrees.asObject(JsonDialect.LENIENT.parse(Files.readString(file)));
                for (String id : JsonTrees.names(stored)) {
                    commands.put(id, JsonFields.texts(stored.get(id), id));
                }
            } catch (IllegalStateException | ApiException e) {
                throw new IOException(file + " is damaged: delete it, and register the script checks again", e);
            }
        }
    }

    /// Returns the command of a check, or an empty list if the check is unknown or scripts are
    /// disabled.
    synchronized List<String> command(String id) {
        return options.runsScripts() ? commands.getOrDefault(id, List.of()) : List.of();
    }

    /// Returns the script commands in a registration request, by check ID. Returns an empty map for
    /// other requests, and for an invalid request, which a member will then reject.
    Map<String, List<String>> commandsIn(String path, byte[] body) {
        boolean isService = path.equals("/v1/agent/service/register");
        if (!isService && !path.equals("/v1/agent/check/register")) {
            return Map.of();
        }
        try {
            JsonFields fields = JsonFields.of(JsonFields.parse(new String(body, StandardCharsets.UTF_8)), "");
            Map<String, JsonFields> checks = isService
                    ? CheckJson.inService(
                            fields,
                            ServiceJson.parse(fields, options.node(), "Name")
                                    .id()
                                    .name())
                    : Map.of(fields.text("Name"), fields);
            Map<String, List<String>> found = new TreeMap<>();
            checks.forEach((name, check) -> found.put(CheckJson.id(check, name), CheckJson.command(check)));
            found.values().removeIf(List::isEmpty);
            return found;
        } catch (ApiException _) {
            return Map.of();
        }
    }

    /// Forwards a registration to a member, and stores its commands if the member accepts it.
    ///
    /// @throws IOException if no member responds
    synchronized ServerResponse register(Map<String, List<String>> added, String uri, String token, byte[] body)
            throws IOException {
        if (!options.runsScripts()) {
            return ServerResponse.text(400, "Scripts are disabled on this agent: start it with --enable-script-checks");
        }
        ServerResponse response = servers.send("PUT", uri, token, body, Servers.SHORT);
        if (response.status() == 200) {
            commands.putAll(added);
            try {
                save();
            } catch (IOException e) {
                return ServerResponse.text(
                        500, "The check runs only until the agent stops: cannot write " + file + ": " + e);
            }
        }
        return response;
    }

    /// Deletes the commands of checks that were deregistered. Otherwise a client of the registry
    /// could run such a command by registering the check ID again.
    ///
    /// @param cached the cached checks of this node. The cache can be older than a registration, so
    ///     a member is asked before a command is deleted
    synchronized void removeDeregistered(ArrayNode cached) {
        if (scriptIds(cached).containsAll(commands.keySet())) {
            return;
        }
        try {
            String uri = "/v1/health/node/" + ApiQuery.encoded(options.node()) + "?consistent";
            ServerResponse current = servers.get(uri, options.token(), Servers.SHORT);
            if (current.status() == 200) {
                commands.keySet().retainAll(scriptIds(JsonTrees.asArray(JsonDialect.LENIENT.parse(current.text()))));
                save();
            }
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "event=scripts_not_removed reason=\"{0}\"", e.toString());
        }
    }

    private static Set<String> scriptIds(ArrayNode checks) {
        Set<String> ids = new TreeSet<>();
        for (JsonNode each : checks) {
            JsonFields check = JsonFields.of(each, "");
            if (check.text("Type").equals("script")) {
                ids.add(check.text("CheckID"));
            }
        }
        return ids;
    }

    @GuardedBy("this")
    private void save() throws IOException {
        // A temporary file is readable only by its owner. That matters because the arguments can contain passwords.
        Path written = Files.createTempFile(options.dataDirectory(), "script-checks", ".new");
        try {
            Files.writeString(written, JsonTrees.write(commands), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(written);
        }
    }
}
