package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Body;
import io.althing.stacks.state.ProviderAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// All `.tf` files of a stack.
///
/// @param providers the `provider` blocks, by [ProviderAddress#normalized]
/// @param versions the version constraints of providers, by normalized source
/// @param fingerprint differs when any of the files does
/// @param backendAddress of a `backend "http"` block, if it is written there
public record StackConfig(
        Path folder,
        ModuleConfig root,
        Map<ProviderAddress, Body> providers,
        Map<String, String> versions,
        String fingerprint,
        Optional<Attribute> backendAddress) {
    /// Reads the folder and the local modules that it calls. What has errors is left out.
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
}
