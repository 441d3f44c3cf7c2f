package io.althing.stacks.plugin;

import static io.althing.stacks.plugin.ManagedKind.text;

import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.format.hcl.value.Type;
import io.althing.format.hcl.value.Value;
import java.util.List;
import java.util.Optional;

/// The resource type `althing_config`. It manages the current release of a configuration namespace,
/// without inherited items and canary releases.
final class ConfigKind implements ManagedKind {
    private static final String REASON = "Applied by the Terraform provider";

    @Override
    public List<ResourceArgument> arguments() {
        ConfigName standard = ConfigName.of("application", "name");
        return List.of(
                ResourceArgument.optional("organisation", Value.of(standard.organisation()), "The organisation.")
                        .asFixed(),
                ResourceArgument.identity("application", "The application."),
                ResourceArgument.optional("environment", Value.of(standard.environment()), "The environment.")
                        .asFixed(),
                ResourceArgument.optional("cluster", Value.of(standard.cluster()), "The application's cluster.")
                        .asFixed(),
                ResourceArgument.identity("name", "The name of the file."),
                ResourceArgument.required("format", Type.STRING, "properties, yaml, json, toml, xml, html or text."),
                ResourceArgument.required("content", Type.STRING, "The text of the file."));
    }

    @Override
    public List<String> identity() {
        return List.of("organisation", "application", "environment", "cluster", "name");
    }

    @Override
    public void validate(Value wanted) {
        publication(wanted, 0);
    }

    @Override
    public Optional<Value> read(Althing althing, Value known) {
        return althing.configAdmin().describe(name(known)).await().releases().stream()
                .findFirst()
                .filter(release -> !release.kind().equals("REMOVAL"))
                .map(release -> known.with(
                                "format", ManagedKind.word(release.file().format()))
                        .with("content", Value.of(release.file().text())));
    }

    @Override
    public Value create(Althing althing, Value wanted) {
        althing.configAdmin().publish(List.of(publication(wanted, 0)), REASON).await();
        return wanted;
    }

    @Override
    public void update(Althing althing, Value current, Value wanted) {
        althing.configAdmin()
                .publish(List.of(publication(wanted, ConfigAdmin.ANY)), REASON)
                .await();
    }

    @Override
    public void delete(Althing althing, Value current) {
        althing.configAdmin().remove(name(current), REASON).await();
    }

    private static ConfigAdmin.Publication publication(Value wanted, long ifRelease) {
        var file = new ConfigFile(
                ManagedKind.choice(wanted, "format", ConfigFile.Format.values()), text(wanted, "content"));
        return new ConfigAdmin.Publication(name(wanted), file, ifRelease);
    }

    private static ConfigName name(Value value) {
        return new ConfigName(
                text(value, "organisation"),
                text(value, "application"),
                text(value, "environment"),
                text(value, "cluster"),
                text(value, "name"));
    }
}
