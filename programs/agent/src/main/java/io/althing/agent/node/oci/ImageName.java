package io.althing.agent.node.oci;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The name of an image, completed with the defaults that Kubernetes uses.
///
/// @param version `:TAG` or `@DIGEST`
record ImageName(String registry, String repository, String version) {
    private static final int LENGTH_MAX = 512;
    private static final String DEFAULT_REGISTRY = "docker.io";
    private static final Pattern NAME = Pattern.compile("(?:(localhost|\\w[\\w.-]*:\\d+|\\w[\\w-]*\\.[\\w.-]+)/)?"
            + "([a-z0-9][a-z0-9._/-]*)(:\\w[\\w.-]*)?(@sha256:[0-9a-f]{64})?");

    static Optional<ImageName> parse(String text) {
        Matcher parts = NAME.matcher(text);
        if (text.length() > LENGTH_MAX || !parts.matches()) {
            return Optional.empty();
        }
        String registry = Objects.requireNonNullElse(parts.group(1), DEFAULT_REGISTRY);
        boolean isOfficial =
                registry.equals(DEFAULT_REGISTRY) && !parts.group(2).contains("/");
        String tag = Objects.requireNonNullElse(parts.group(3), ":latest");
        return Optional.of(new ImageName(
                registry,
                (isOfficial ? "library/" : "") + parts.group(2),
                Objects.requireNonNullElse(parts.group(4), tag)));
    }

    ImageName withDigest(String digest) {
        return new ImageName(registry, repository, "@" + digest);
    }

    @Override
    public String toString() {
        return registry + "/" + repository + version;
    }
}
