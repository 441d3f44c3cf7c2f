package io.althing.stacks.state;

import io.althing.stacks.StackException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Identifies one configuration of a provider. `toString` returns the form that state files use.
///
/// @param source the provider's source, as `HOST/NAMESPACE/TYPE`
/// @param alias the configuration's alias; empty for the default configuration
public record ProviderAddress(String source, String alias) {
    public static final String BUILT_IN = "terraform.io/builtin/terraform";

    /// The registry for sources that name no host. OpenTofu treats this host in a state as its own
    /// registry, unless the configuration names the host explicitly.
    private static final String DEFAULT_HOST = "registry.terraform.io/";

    private static final String OPENTOFU_HOST = "registry.opentofu.org/";
    private static final Pattern FORM = Pattern.compile("provider\\[\"([^\"/]+/[^\"/]+/[^\"/]+)\"](?:\\.([\\w-]+))?");

    /// Completes a source such as `hashicorp/local` as Terraform does.
    public static String fullSource(String source) {
        String lower = source.toLowerCase(Locale.ROOT);
        return switch (lower.split("/", -1).length) {
            case 1 -> lower.equals("terraform") ? BUILT_IN : DEFAULT_HOST + "hashicorp/" + lower;
            case 2 -> DEFAULT_HOST + lower;
            default -> lower;
        };
    }

    static ProviderAddress parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            throw new StackException("the state uses " + text + ", but only providers of the root module without"
                    + " for_each are supported; use OpenTofu for this stack");
        }
        return new ProviderAddress(parts.group(1), parts.group(2) == null ? "" : parts.group(2));
    }

    public String type() {
        return source.substring(source.lastIndexOf('/') + 1);
    }

    /// Returns this address with OpenTofu's registry replaced by Terraform's, so that the same
    /// provider from either registry compares equal.
    public ProviderAddress normalized() {
        return source.startsWith(OPENTOFU_HOST)
                ? new ProviderAddress(DEFAULT_HOST + source.substring(OPENTOFU_HOST.length()), alias)
                : this;
    }

    @Override
    public String toString() {
        return "provider[\"" + source + "\"]" + (alias.isEmpty() ? "" : "." + alias);
    }
}
