package io.althing.stacks.config;

import io.althing.format.hcl.Diagnostics;
import io.althing.format.hcl.Location;
import io.althing.format.hcl.syntax.Attribute;
import io.althing.format.hcl.syntax.Block;
import io.althing.format.hcl.syntax.Body;
import io.althing.format.hcl.syntax.Expr;
import io.althing.format.hcl.syntax.Reference;
import io.althing.format.hcl.value.Type;
import io.althing.stacks.state.ProviderAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Resolves the local names by which one module refers to providers, such as `aws.west`, to
/// provider configurations.
final class ProviderNames {
    private final ConfigLoader loader;
    private final Map<String, ProviderAddress> inherited;
    private final boolean isRoot;
    private final Diagnostics diagnostics;
    private final Map<String, String> sources = new HashMap<>();

    /// Creates the resolver for one module.
    ///
    /// @param inherited the provider configurations that the caller passes, keyed by `name` or
    ///     `name.alias`
    ProviderNames(
            ConfigLoader loader, Map<String, ProviderAddress> inherited, boolean isRoot, Diagnostics diagnostics) {
        this.loader = loader;
        this.inherited = inherited;
        this.isRoot = isRoot;
        this.diagnostics = diagnostics;
    }

    /// Reads a `required_providers` block.
    void require(Body body) {
        BlockReader all = new BlockReader(body, diagnostics);
        for (Attribute entry : body.attributes()) {
            Optional<String> version;
            if (entry.expression() instanceof Expr.ObjectOf) {
                List<Attribute> fields = new ArrayList<>();
                all.items(entry.name())
                        .forEach(item -> all.literal(item.key(), Type.STRING, "the key")
                                .ifPresent(key -> fields.add(new Attribute(
                                        key.asString(), item.value(), item.key().at()))));
                BlockReader reader = new BlockReader(new Body(fields, List.of(), entry.at()), diagnostics);
                reader.text("source")
                        .ifPresent(source -> sources.put(entry.name(), ProviderAddress.fullSource(source)));
                version = reader.text("version");
                reader.references("configuration_aliases");
                reader.refuseRest();
            } else {
                version = all.text(entry.name());
            }
            version.ifPresent(constraint -> loader.requireVersion(source(entry.name()), constraint));
        }
        all.refuseRest();
    }

    /// Reads a `provider` block.
    void configure(Block block) {
        if (!isRoot) {
            diagnostics.error(
                    block.at(),
                    "provider blocks are supported only in the root module; move the block"
                            + " there, and pass it with `providers`");
            return;
        }
        BlockReader reader = new BlockReader(block.body(), diagnostics);
        String source = source(block.labels().getFirst());
        reader.text("version").ifPresent(constraint -> loader.requireVersion(source, constraint));
        reader.optional("for_each")
                .ifPresent(given -> diagnostics.error(
                        given.at(), "for_each is not supported for providers; use OpenTofu for this stack"));
        loader.addProvider(new ProviderAddress(source, reader.text("alias").orElse("")), reader.rest());
    }

    /// Resolves an expression such as `aws.west`.
    ProviderAddress resolve(Expr given) {
        return resolve(nameOf(given), given.at());
    }

    ProviderAddress resolve(String name, Location at) {
        String[] parts = name.split("\\.", 2);
        ProviderAddress own = new ProviderAddress(source(parts[0]), parts.length > 1 ? parts[1] : "");
        ProviderAddress passed = inherited.get(name);
        if (passed != null) {
            if (!passed.normalized().source().equals(own.normalized().source())) {
                diagnostics.error(
                        at, "the module gets " + passed.source() + " as " + name + ", but requires " + own.source());
            }
            return passed;
        }
        if (!own.alias().isEmpty() && !(isRoot && loader.hasProvider(own))) {
            diagnostics.error(at, "there is no provider configuration " + name + " in this module");
        }
        return own;
    }

    /// Returns the provider configurations to pass to a called module: the inherited ones without
    /// an alias, and the entries of its `providers` argument.
    Map<String, ProviderAddress> passed(List<Expr.Item> items) {
        Map<String, ProviderAddress> passed = new HashMap<>(inherited);
        passed.keySet().removeIf(name -> name.contains("."));
        items.forEach(item -> passed.put(nameOf(item.key()), resolve(item.value())));
        return passed;
    }

    private String nameOf(Expr given) {
        if (given instanceof Expr.Literal literal
                && literal.value().type().equals(Type.STRING)
                && literal.value().isPresent()) {
            return literal.value().asString();
        }
        Optional<Reference> reference =
                Reference.of(given).filter(each -> each.steps().size() <= 1);
        if (reference.isEmpty()) {
            diagnostics.error(given.at(), "a provider is named like `local` or `local.alias`");
        }
        return reference.map(Reference::toString).orElse("terraform");
    }

    private String source(String name) {
        return sources.getOrDefault(name, ProviderAddress.fullSource(name));
    }
}
