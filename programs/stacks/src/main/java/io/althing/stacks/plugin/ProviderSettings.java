package io.althing.stacks.plugin;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import io.althing.stacks.provider.BlockSchema;
import io.althing.stacks.provider.BlockSchema.Field;
import io.althing.stacks.provider.BlockSchema.Flag;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The connection settings from a `provider "althing"` block.
record ProviderSettings(Value block) {
    static final BlockSchema SCHEMA = new BlockSchema(
            0,
            Map.of(
                    "endpoints",
                            Field.of(
                                    new Type.ListOf(Type.STRING),
                                    "Members; ALTHING_ENDPOINTS by default.",
                                    Flag.OPTIONAL),
                    "username", Field.of(Type.STRING, "The user to log in as.", Flag.OPTIONAL),
                    "password", Field.of(Type.STRING, "ALTHING_PASSWORD by default.", Flag.OPTIONAL, Flag.SENSITIVE),
                    "ca_file", Field.of(Type.STRING, "The authorities to trust, as PEM.", Flag.OPTIONAL),
                    "cert_file", Field.of(Type.STRING, "The client's certificate, as PEM.", Flag.OPTIONAL),
                    "key_file", Field.of(Type.STRING, "The key of that certificate, as PEM.", Flag.OPTIONAL)),
            Map.of());

    boolean isEmpty() {
        return block.parts().stream().allMatch(Value::isNull);
    }

    Althing connect() {
        if (!block.isWhollyKnown()) {
            throw new IllegalArgumentException(
                    "the settings of the provider althing are known only after apply; apply what they depend on first");
        }
        if (text("cert_file").isPresent() != text("key_file").isPresent()
                || (text("password").isPresent() && text("username").isEmpty())) {
            throw new IllegalArgumentException("cert_file and key_file need each other, and password needs username");
        }
        Tls tls = text("ca_file").map(Path::of).map(Tls::trusting).orElseGet(Tls::system);
        if (text("cert_file").isPresent()) {
            tls = tls.withCertificate(
                    Path.of(text("cert_file").orElseThrow()),
                    Path.of(text("key_file").orElseThrow()));
        }
        AlthingOptions options = AlthingOptions.defaults().tls(tls).lazily();
        if (text("username").isPresent()) {
            options = options.login(
                    text("username").orElseThrow(),
                    text("password")
                            .or(() -> Optional.ofNullable(System.getenv("ALTHING_PASSWORD")))
                            .orElseThrow(() ->
                                    new IllegalArgumentException("username needs password, or ALTHING_PASSWORD")));
        }
        List<String> endpoints = block.get("endpoints").isNull()
                ? List.of(System.getenv()
                        .getOrDefault("ALTHING_ENDPOINTS", "127.0.0.1:2379")
                        .split(","))
                : ManagedKind.texts(block, "endpoints");
        boolean secure = text("ca_file").isPresent() || text("cert_file").isPresent();
        return Althing.connect(
                endpoints.stream()
                        .map(String::strip)
                        .map(each -> secure && !each.contains("://") ? "https://" + each : each)
                        .toList(),
                options);
    }

    private Optional<String> text(String name) {
        return Optional.of(block.get(name)).filter(Value::isPresent).map(Value::asString);
    }
}
