package io.althing.agent;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.files.ServiceFiles;
import io.althing.agent.files.ServiceFiles.Definition;
import io.althing.format.json.JsonDialect;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps the services and checks that are defined in `--config-dir` registered. It deregisters a
/// service or check whose definition was removed, even if that happened while the agent was not
/// running. Thread-safe; methods block while they call a member.
final class ConfiguredServices {
    private static final System.Logger LOG = System.getLogger(ConfiguredServices.class.getName());

    /// Once in this many polls, the agent checks whether a client has deregistered one of the
    /// definitions, and registers it again.
    private static final int POLLS_PER_COMPARISON = 30;

    private final Servers servers;
    private final ScriptCommands scripts;
    private final AgentOptions options;
    private final Path directory;
    private final Path file;

    /// The keys of all definitions that this agent may have registered from files. The set is saved
    /// on disk. Guarded by this, like the other fields.
    @GuardedBy("this")
    private final Set<String> owned = new TreeSet<>();

    @GuardedBy("this")
    private final Map<String, Definition> registered = new TreeMap<>();

    @GuardedBy("this")
    private ServiceFiles wanted;

    @GuardedBy("this")
    private ServiceFiles lastSeen;

    private volatile List<String> problems = List.of();

    @GuardedBy("this")
    private long polls;

    /// Reads the definitions in the directory, without registering them yet.
    ///
    /// @throws IOException if a file cannot be read or is invalid
    ConfiguredServices(Servers servers, ScriptCommands scripts, AgentOptions options, Path directory)
            throws IOException {
        this.servers = servers;
        this.scripts = scripts;
        this.options = options;
        this.directory = directory;
        this.file = options.dataDirectory().resolve("configured-services.txt");
        this.wanted = ServiceFiles.read(directory);
        this.lastSeen = wanted;
        if (Files.exists(file)) {
            Files.readAllLines(file).forEach(line -> owned.add(URLDecoder.decode(line, StandardCharsets.UTF_8)));
        }
        logIgnored();
    }

    @GuardedBy("this")
    private void logIgnored() {
        if (!wanted.ignored().isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=settings_ignored settings=\"{0}\" note=\"only services and checks are read: use flags\"",
                    String.join(", ", wanted.ignored()));
        }
    }

    /// Reads the files and updates the registry. A change is applied only when two polls in a row
    /// see the same content, because a file may be half written.
    synchronized void poll() {
        synchronize(false);
    }

    /// Applies the current files at once. Returns status 200, or status 500 with the list of
    /// problems.
    synchronized ServerResponse reload() {
        synchronize(true);
        return ServerResponse.text(problems.isEmpty() ? 200 : 500, String.join("\n", problems));
    }

    /// Returns the number of definitions or files that could not be applied.
    int problemCount() {
        return problems.size();
    }

    @GuardedBy("this")
    private void synchronize(boolean isReloadRequested) {
        List<String> found = new ArrayList<>();
        try {
            ServiceFiles seen = ServiceFiles.read(directory);
            if ((isReloadRequested || seen.equals(lastSeen)) && !seen.equals(wanted)) {
                wanted = seen;
                logIgnored();
            }
            lastSeen = seen;
        } catch (IOException | UncheckedIOException e) {
            found.add(e.getMessage() + "; the earlier definitions stay");
        }
        try {
            if (isReloadRequested || ++polls % POLLS_PER_COMPARISON == 0) {
                forgetRemoved("service");
                forgetRemoved("check");
            }
            deregister(found);
            register(found);
        } catch (IOException | IllegalStateException e) {
            found.add("the registration failed, and is tried again: " + e);
        }
        found.stream()
                .filter(problem -> !problems.contains(problem))
                .forEach(problem ->
                        LOG.log(System.Logger.Level.WARNING, "event=config_not_applied reason=\"{0}\"", problem));
        problems = found;
    }

    private String uri(String path) {
        return "/v1/agent/" + path + "?agent-node=" + ApiQuery.encoded(options.node());
    }

    private String tokenOf(@Nullable Definition definition) {
        return definition == null || definition.token().isEmpty() ? options.token() : definition.token();
    }

    @GuardedBy("this")
    private void forgetRemoved(String kind) throws IOException {
        ServerResponse response = servers.get(uri(kind + "s"), options.token(), Servers.SHORT);
        if (response.status() == 200) {
            ObjectNode known = JsonTrees.asObject(JsonDialect.LENIENT.parse(response.text()));
            var definitions = wanted.definitions();
            registered
                    .values()
                    .removeIf(each ->
                            each.kind().equals(kind) && !known.has(each.id()) && definitions.containsKey(each.key()));
        }
    }

    @GuardedBy("this")
    private void deregister(List<String> found) throws IOException {
        for (String key : List.copyOf(owned)) {
            if (!wanted.definitions().containsKey(key)) {
                String[] parts = key.split("/", 2);
                String uri = uri(parts[0] + "/deregister/" + ApiQuery.encoded(parts[parts.length - 1]));
                ServerResponse response =
                        servers.send("PUT", uri, tokenOf(registered.get(key)), new byte[0], Servers.SHORT);
                if (response.status() == 200 || response.status() == 404) {
                    registered.remove(key);
                    owned.remove(key);
                    save();
                } else {
                    found.add(key + " is not removed: " + response.text());
                }
            }
        }
    }

    @GuardedBy("this")
    private void register(List<String> found) throws IOException {
        if (owned.addAll(wanted.definitions().keySet())) {
            save();
        }
        for (Definition each : wanted.definitions().values()) {
            if (each.equals(registered.get(each.key()))) {
                continue;
            }
            String path = each.kind() + "/register";
            String uri = uri(path) + "&replace-existing-checks=true";
            byte[] body = each.body().getBytes(StandardCharsets.UTF_8);
            Map<String, List<String>> commands = scripts.commandsIn("/v1/agent/" + path, body);
            ServerResponse response = commands.isEmpty()
                    ? servers.send("PUT", uri, tokenOf(each), body, Servers.SHORT)
                    : scripts.register(commands, uri, tokenOf(each), body);
            if (response.status() != 200) {
                found.add(each + ": " + response.text());
                continue;
            }
            LOG.log(System.Logger.Level.INFO, "event=config_applied definition=\"{0}\"", each);
            if (each.kind().equals("service")) {
                // Registering the service has removed its separately defined checks, so they must be registered
                // again.
                registered.values().removeIf(other -> other.kind().equals("check"));
            }
            registered.put(each.key(), each);
        }
    }

    @GuardedBy("this")
    private void save() throws IOException {
        Path written = file.resolveSibling(file.getFileName() + ".new");
        Files.write(written, owned.stream().map(ApiQuery::encoded).toList());
        Files.move(written, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }
}
