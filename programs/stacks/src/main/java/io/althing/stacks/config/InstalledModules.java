package io.althing.stacks.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.value.HclJson;
import io.althing.format.hcl.value.Value;
import io.althing.format.hcl.value.ValueException;
import io.althing.stacks.StackException;
import io.althing.stacks.provider.ProviderException;
import io.althing.stacks.provider.VersionConstraint;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds the modules that `tofu init` or `terraform init` has downloaded, through the manifest that
/// both programs write.
final class InstalledModules {
    private static final String MANIFEST =
            System.getenv().getOrDefault("TF_DATA_DIR", ".terraform") + "/modules/modules.json";

    private record Installed(String source, String version, String folder) {}

    /// The modules by key, which is the path of module names, such as `network.vpc`.
    private final Map<String, Installed> modules = new HashMap<>();

    /// Reads the manifest of a stack's folder. Without a manifest, no module is installed.
    InstalledModules(Path folder) {
        Path file = folder.resolve(MANIFEST);
        if (!Files.exists(file)) {
            return;
        }
        try {
            for (Value each : HclJson.infer(HclJson.parse(Files.readString(file)))
                    .get("Modules")
                    .elements()) {
                String version =
                        each.get("Version").isNull() ? "" : each.get("Version").asString();
                modules.put(
                        each.get("Key").asString(),
                        new Installed(
                                each.get("Source").asString(),
                                version,
                                each.get("Dir").asString()));
            }
        } catch (IOException | ValueException e) {
            throw new StackException(
                    "cannot read " + file + ": " + e.getMessage() + "; delete it, and run `tofu init`");
        }
    }

    /// Returns the folder of a downloaded module, relative to the stack's folder. If the module is
    /// missing, or was downloaded for another source or version, reports an error and returns
    /// empty.
    ///
    /// @param prefix the module's prefix, such as `module.network.module.vpc.`
    /// @param constraint the `version` argument; empty if there is none
    Optional<Path> find(String prefix, String source, String constraint, Location at, Diagnostics diagnostics) {
        Installed installed =
                modules.get(prefix.replaceAll("module\\.([^.]+\\.)", "$1").replaceFirst("\\.$", ""));
        String problem;
        try {
            if (installed == null) {
                problem = "the module is not installed";
            } else if (!canonical(installed.source()).equals(canonical(source))) {
                // Do not quote the sources, because they can contain credentials.
                problem = "the installed module has another source in " + MANIFEST;
            } else if (!constraint.isEmpty() && !new VersionConstraint(constraint).allows(installed.version())) {
                problem = "the installed version \"" + installed.version() + "\" does not match \"" + constraint + "\"";
            } else {
                return Optional.of(Path.of(installed.folder()).normalize());
            }
        } catch (ProviderException | IllegalArgumentException e) {
            diagnostics.error(at, "the module's source or version is invalid: " + e.getMessage());
            return Optional.empty();
        }
        diagnostics.error(at, problem + "; run `tofu init -backend=false` in the stack's folder");
        return Optional.empty();
    }

    /// Removes what `init` adds when it expands a short form. For example, it records
    /// `github.com/a/b` as `git::https://github.com/a/b.git`.
    private static List<String> canonical(String source) {
        String[] parts = source.split("[?&]", -1);
        String address = parts[0].replaceFirst("^(\\w+::)?([\\w+]+://)?", "")
                .replaceFirst("^registry\\.(terraform\\.io|opentofu\\.org)/", "")
                .replaceFirst("^(git@[^:/]+):", "$1/")
                .replaceFirst("\\.git(?=//|$)", "")
                .replaceFirst("/+$", "");
        Stream<String> query = Stream.of(parts)
                .skip(1)
                .map(each -> URLDecoder.decode(each, UTF_8))
                .sorted();
        return Stream.concat(Stream.of(address), query).toList();
    }
}
