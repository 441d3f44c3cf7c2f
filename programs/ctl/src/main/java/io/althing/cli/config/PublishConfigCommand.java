package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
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

/// The command `config publish`. It releases a file either to all clients or, as a canary, to some
/// of them.
final class PublishConfigCommand extends NamespaceCommand {
    private static final String CANARY = "canary";

    private final Argument<String> file = parameter("FILE", "- for standard input");
    private final Argument<ConfigFile.Format> format = option(
            "--format",
            "properties|yaml|json|toml|xml|html|text",
            "by default that of the extension of the file, else of the namespace, else properties",
            ConfigFile.Format.class);
    private final Argument<String> reason = option("--reason", "TEXT", "shown in the history");
    private final Argument<Long> ifRelease = option(
            "--if-release", "RELEASE", "only if this is the current release; 0 if there must be none", ConfigAdmin.ANY);
    private final Argument<List<String>> ips = listOption("--canary-ip", "IP,...", "for clients at these addresses");
    private final Argument<List<String>> labels = listOption("--canary-label", "LABEL,...", "for clients with a label");
    private final Argument<Integer> percent =
            option("--canary-percent", "N", "for a share of the clients", Integer.class);
    private final Argument<List<String>> zones =
            listOption("--canary-zone", "ZONE,...", "limit the percentage to clients in these zones");
    private final Argument<String> canary =
            option("--canary-name", "NAME", "of the canary; `canary` by default", String.class);
    private final Argument<Integer> haltAfter = option(
            "--halt-after",
            "N",
            "halt the canary when N clients have refused it or become unhealthy; 1 by default",
            Integer.class);
    private final Argument<Integer> promoteAfterMinutes = option(
            "--promote-after", "MINUTES", "release the canary for all clients after this time if none has failed", 0);

    @Override
    protected void execute(Althing althing) throws IOException {
        boolean isCanary = !ips.get().isEmpty() || !labels.get().isEmpty() || percent.isPresent();
        if (!isCanary
                && (!zones.get().isEmpty()
                        || promoteAfterMinutes.get() != 0
                        || canary.isPresent()
                        || haltAfter.isPresent())) {
            throw CommandFailure.misused("a canary needs --canary-ip, --canary-label or --canary-percent");
        }
        if (!zones.get().isEmpty() && !percent.isPresent()) {
            throw CommandFailure.misused("--canary-zone needs --canary-percent: it limits only that share");
        }
        if (isCanary && ifRelease.get() != ConfigAdmin.ANY) {
            throw CommandFailure.misused("--if-release is for releases for all clients, not for canaries");
        }
        ConfigFile read = read();
        if (isCanary) {
            var rule = new CanaryRule(
                    ips.get(), labels.get(), zones.get(), Objects.requireNonNullElse(percent.orNull(), 0));
            String canaryName = Objects.requireNonNullElse(canary.orNull(), CANARY);
            long revision = althing.configAdmin()
                    .startCanary(
                            name(),
                            canaryName,
                            read,
                            rule,
                            Objects.requireNonNullElse(haltAfter.orNull(), 1),
                            Duration.ofMinutes(promoteAfterMinutes.get()),
                            reason.get())
                    .await();
            reportChange("released to the clients of the canary " + canaryName, revision);
        } else {
            long revision = althing.configAdmin()
                    .publish(List.of(new Publication(name(), read, ifRelease.get())), reason.get())
                    .await();
            reportChange("released", revision);
        }
    }

    private ConfigFile read() throws IOException {
        boolean isInput = file.get().equals("-");
        ConfigFile.Format given = format.orNull();
        ConfigFile.Format usual = file.get().lastIndexOf('.') > file.get().lastIndexOf('/')
                ? ConfigFile.Format.ofFile(file.get())
                : formatOfNamespace();
        String text;
        try {
            text = isInput
                    ? StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(
                                    commonOptions.terminal().in().readAllBytes()))
                            .toString()
                    : Files.readString(Path.of(file.get()));
        } catch (NoSuchFileException _) {
            throw CommandFailure.misused("there is no file " + file);
        } catch (CharacterCodingException _) {
            throw CommandFailure.misused((isInput ? "the input" : "the file " + file) + " is not text in UTF-8");
        }
        return new ConfigFile(given == null ? usual : given, text);
    }
}
