package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.HclParser;
import io.althing.stacks.StackException;
import io.althing.stacks.state.JournaledState;
import io.althing.stacks.state.ProviderAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Loads the files of a stack's modules, and collects the settings that all modules share:
/// providers, version constraints and the backend.
final class ConfigLoader {
    private static final int MODULES_MAX = 1000;

    private final Path folder;
    private final Diagnostics diagnostics;
    private final Map<ProviderAddress, Body> providers = new LinkedHashMap<>();
    private final Map<String, String> versions = new HashMap<>();
    private final StringBuilder fingerprints = new StringBuilder();
    private final Deque<Path> callers = new ArrayDeque<>();
    private Optional<Attribute> backendAddress = Optional.empty();
    private @Nullable InstalledModules installed;
    private int modules;

    ConfigLoader(Path folder, Diagnostics diagnostics) {
        this.folder = folder;
        this.diagnostics = diagnostics;
    }

    StackConfig load() {
        ModuleConfig root = module("", Path.of(""), Map.of(), null)
                .orElseThrow(() ->
                        new StackException("there are no .tf files in " + folder + "; name the folder of the stack"));
        return new StackConfig(
                folder,
                root,
                providers,
                versions,
                JournaledState.fingerprintOf(fingerprints.toString()),
                backendAddress);
    }

    /// Loads the module in one folder. Returns empty if the module cannot be loaded.
    ///
    /// @param inherited the provider configurations that the caller passes, keyed by their names in
    ///     this module
    /// @param call the location of the `module` block that calls the module; null for the root
    ///     module
    Optional<ModuleConfig> module(
            String prefix, Path relative, Map<String, ProviderAddress> inherited, @Nullable Location call) {
        if (call != null && (callers.contains(relative) || ++modules > MODULES_MAX)) {
            diagnostics.error(call, "the module calls itself, or the stack has more than " + MODULES_MAX + " modules");
            return Optional.empty();
        }
        List<Body> files = files(relative);
        if (files.isEmpty()) {
            if (call != null) {
                diagnostics.error(call, "there are no .tf files in " + relative);
            }
            return Optional.empty();
        }
        Body all = new Body(
                files.stream().flatMap(file -> file.attributes().stream()).toList(),
                files.stream().flatMap(file -> file.blocks().stream()).toList(),
                files.getFirst().at());
        callers.push(relative);
        ModuleConfig module = new ModuleReader(this, prefix, relative, all, inherited, diagnostics).read();
        callers.pop();
        return Optional.of(module);
    }

    private List<Body> files(Path relative) {
        List<Body> bodies = new ArrayList<>();
        if (!Files.isDirectory(folder.resolve(relative))) {
            return bodies;
        }
        try (Stream<Path> all = Files.list(folder.resolve(relative))) {
            for (Path file : all.sorted().filter(Files::isRegularFile).toList()) {
                String name = file.getFileName().toString();
                String shown = relative.resolve(name).toString();
                if (name.matches("[^.].*\\.tofu(\\.json)?|([^.].*_)?override\\.tf(\\.json)?")) {
                    diagnostics.error(
                            new Location(shown, 1, 1),
                            ".tofu and override files are not supported; use OpenTofu for this stack");
                } else if (name.matches("[^.].*\\.tf(\\.json)?")) {
                    String text = Files.readString(file);
                    fingerprints.append(shown).append(JournaledState.fingerprintOf(text));
                    bodies.add(
                            name.endsWith(".json")
                                    ? JsonBlocks.parse(shown, text, diagnostics)
                                    : HclParser.parse(shown, text, diagnostics));
                }
            }
        } catch (IOException e) {
            throw new StackException("cannot read the files in " + folder.resolve(relative) + ": " + e);
        }
        return bodies;
    }

    /// Returns the downloaded modules. The manifest is read only if a stack needs it.
    InstalledModules installed() {
        if (installed == null) {
            installed = new InstalledModules(folder);
        }
        return installed;
    }

    void addProvider(ProviderAddress address, Body body) {
        if (providers.putIfAbsent(address.normalized(), body) != null) {
            diagnostics.error(body.at(), "this provider is configured twice; give one block an alias");
        }
    }

    boolean hasProvider(ProviderAddress address) {
        return providers.containsKey(address.normalized());
    }

    void requireVersion(String source, String constraint) {
        versions.merge(
                new ProviderAddress(source, "").normalized().source(), constraint, (one, other) -> one + ", " + other);
    }

    void useBackend(Block backend) {
        if (backend.labels().getFirst().equals("http")) {
            backendAddress = backend.body().attribute("address");
        } else {
            diagnostics.error(
                    backend.at(),
                    "this backend keeps the state elsewhere; change it to Althing's \"http\""
                            + " backend, and run `tofu init -migrate-state`");
        }
    }
}
