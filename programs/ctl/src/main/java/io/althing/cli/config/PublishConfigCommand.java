package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.CanaryRule;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The command `config publish`. It releases a file either to all clients or, as a canary, to some
/// of them.
final class PublishConfigCommand extends NamespaceCommand {
    private static final String CANARY = "canary";

    private String file = "";
    private ConfigFile.@Nullable Format format;
    private String reason = "";
    private long ifRelease = ConfigAdmin.ANY;
    private List<String> ips = List.of();
    private List<String> labels = List.of();
    private @Nullable Integer percent;
    private List<String> zones = List.of();
    private @Nullable String canary;
    private @Nullable Integer haltAfter;
    private int promoteAfterMinutes;

    PublishConfigCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.name(
                "publish", "Release a file for all clients, or with one of the --canary options for some of them.");
        arguments.parameter("FILE", "- for standard input", value -> file = value);
        arguments.option(
                "--format",
                "properties|yaml|json|toml|xml|html|text",
                "by default that of the extension of the file, else of the namespace, else properties",
                ConfigFile.Format.class,
                value -> format = value);
        arguments.option("--reason", "TEXT", "shown in the history", value -> reason = value);
        arguments.option(
                "--if-release",
                "RELEASE",
                "only if this is the current release; 0 if there must be none",
                long.class,
                value -> ifRelease = value);
        arguments
                .list("--canary-ip", "IP,...", "for clients at these addresses", String.class, value -> ips = value)
                .splitRegex(",");
        arguments
                .list("--canary-label", "LABEL,...", "for clients with a label", String.class, value -> labels = value)
                .splitRegex(",");
        arguments.option("--canary-percent", "N", "for a share of the clients", int.class, value -> percent = value);
        arguments
                .list(
                        "--canary-zone",
                        "ZONE,...",
                        "limit the percentage to clients in these zones",
                        String.class,
                        value -> zones = value)
                .splitRegex(",");
        arguments.option("--canary-name", "NAME", "of the canary; `canary` by default", value -> canary = value);
        arguments.option(
                "--halt-after",
                "N",
                "halt the canary when N clients have refused it or become unhealthy; 1 by default",
                int.class,
                value -> haltAfter = value);
        arguments.option(
                "--promote-after",
                "MINUTES",
                "release the canary for all clients after this time if none has failed",
                int.class,
                value -> promoteAfterMinutes = value);
    }

    @Override
    protected void execute(Althing althing) throws IOException {
        boolean isCanary = !ips.isEmpty() || !labels.isEmpty() || percent != null;
        if (!isCanary && (!zones.isEmpty() || promoteAfterMinutes != 0 || canary != null || haltAfter != null)) {
            throw CommandFailure.misused("a canary needs --canary-ip, --canary-label or --canary-percent");
        }
        if (!zones.isEmpty() && percent == null) {
            throw CommandFailure.misused("--canary-zone needs --canary-percent: it limits only that share");
        }
        if (isCanary && ifRelease != ConfigAdmin.ANY) {
            throw CommandFailure.misused("--if-release is for releases for all clients, not for canaries");
        }
        ConfigFile read = read();
        if (isCanary) {
            var rule = new CanaryRule(ips, labels, zones, Objects.requireNonNullElse(percent, 0));
            String canaryName = Objects.requireNonNullElse(canary, CANARY);
            long revision = althing.configAdmin()
                    .startCanary(
                            name(),
                            canaryName,
                            read,
                            rule,
                            Objects.requireNonNullElse(haltAfter, 1),
                            Duration.ofMinutes(promoteAfterMinutes),
                            reason)
                    .await();
            reportChange("released to the clients of the canary " + canaryName, revision);
        } else {
            long revision = althing.configAdmin()
                    .publish(List.of(new Publication(name(), read, ifRelease)), reason)
                    .await();
            reportChange("released", revision);
        }
    }

    private ConfigFile read() throws IOException {
        boolean isInput = file.equals("-");
        ConfigFile.Format given = format;
        ConfigFile.Format usual =
                file.lastIndexOf('.') > file.lastIndexOf('/') ? ConfigFile.Format.ofFile(file) : formatOfNamespace();
        String text;
        try {
            text = isInput
                    ? StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(
                                    commonOptions.terminal().in().readAllBytes()))
                            .toString()
                    : Files.readString(Path.of(file));
        } catch (NoSuchFileException _) {
            throw CommandFailure.misused("there is no file " + file);
        } catch (CharacterCodingException _) {
            throw CommandFailure.misused((isInput ? "the input" : "the file " + file) + " is not text in UTF-8");
        }
        return new ConfigFile(given == null ? usual : given, text);
    }
}
