package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Body;
import io.althing.stacks.state.ProviderAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The parsed configuration from all `.tf` files of a stack.
///
/// @param providers the provider blocks, keyed by [ProviderAddress#normalized]
/// @param versions the version constraints of providers, keyed by normalized source
/// @param fingerprint a hash that changes when any of the files changes
/// @param backendAddress the `address` argument of the `backend "http"` block, if there is one
public record StackConfig(
        Path folder,
        ModuleConfig root,
        Map<ProviderAddress, Body> providers,
        Map<String, String> versions,
        String fingerprint,
        Optional<Attribute> backendAddress) {
    /// Loads the folder and the modules that it calls. Invalid parts are reported to `diagnostics`
    /// and omitted.
    public static StackConfig load(Path folder, Diagnostics diagnostics) {
        return new ConfigLoader(folder, diagnostics).load();
    }

    /// Returns the resources and data sources of all modules, by [ResourceConfig#block].
    public Map<String, ResourceConfig> resources() {
        Map<String, ResourceConfig> all = new LinkedHashMap<>();
        root.withDescendants()
                .forEach(module -> module.resources().values().forEach(each -> all.put(each.block(), each)));
        return all;
    }

    /// Returns the `removed` blocks of all modules.
    public List<Removal> removals() {
        return root.withDescendants().stream()
                .flatMap(module -> module.removals().stream())
                .toList();
    }
}
