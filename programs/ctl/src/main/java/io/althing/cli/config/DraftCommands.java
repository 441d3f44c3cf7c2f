package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.Editor;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigDrafts;
import io.althing.client.config.ConfigDrafts.Draft;
import io.althing.client.config.ConfigFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;

/// The commands that edit, review and release the draft of a namespace. Drafts are used where a
/// release needs approval.
final class DraftCommands {
    private DraftCommands() {}

    private static Draft draft(Althing althing, NamespaceCommand command) {
        return althing.configAdmin()
                .drafts()
                .find(command.name())
                .await()
                .orElseThrow(() -> CommandFailure.failed("the namespace " + command.name()
                        + " has no draft that you may read; `config edit` begins one"));
    }

    static final class Edit extends NamespaceCommand {
        private final Argument<String> reason = option("--reason", "TEXT", "shown to reviewers and in the history");

        @Override
        protected void execute(Althing althing) throws IOException, InterruptedException {
            ConfigDrafts drafts = althing.configAdmin().drafts();
            ConfigFile before = drafts.find(name()).await().map(Draft::file).orElseGet(() -> released(althing));
            String original = before.text();
            Path file = Files.createTempFile("althing-", "." + before.format().extension());
            Files.writeString(file, original);
            while (true) {
                Editor.edit(commonOptions.terminal(), file);
                String text = Files.readString(file);
                if (text.equals(original)) {
                    Files.delete(file);
                    commonOptions.printNote("nothing was changed");
                    return;
                }
                var saved = save(drafts, new ConfigFile(before.format(), text, before.labels()), original, file);
                if (saved.revision() != 0) {
                    Files.delete(file);
                    commonOptions.print(
                            "saved the draft " + saved.revision(),
                            Json.of("namespace", name()).with("draft", saved.revision()));
                    return;
                }
                commonOptions.printNote((saved.changedBy().isEmpty() ? "another user" : saved.changedBy())
                        + " has changed it meanwhile: check the merged text, which has " + saved.conflicts()
                        + " conflicts");
                original = saved.current();
                Files.writeString(file, saved.merged());
            }
        }

        private ConfigFile released(Althing althing) {
            List<Release> releases =
                    althing.configAdmin().describe(name()).await().releases();
            if (!releases.isEmpty()) {
                return releases.getFirst().file();
            }
            return new ConfigFile(formatOfNamespace(), "");
        }

        private ConfigDrafts.Saved save(ConfigDrafts drafts, ConfigFile edited, String original, Path file) {
            try {
                return drafts.save(name(), edited, original, reason.get()).await();
            } catch (RuntimeException e) {
                commonOptions.printNote("your text is in " + file);
                throw e;
            }
        }
    }

    static final class Review extends NamespaceCommand {
        private final Argument<Boolean> isRejected = flag("--reject", "reject it");
        private final Argument<String> comment = option("--comment", "TEXT", "for its authors");

        @Override
        protected void execute(Althing althing) {
            long draft = draft(althing, this).revision();
            althing.configAdmin()
                    .drafts()
                    .review(name(), draft, !isRejected.get(), comment.get())
                    .await();
            commonOptions.print(
                    (isRejected.get() ? "rejected" : "approved") + " the draft " + draft,
                    Json.of("namespace", name()).with("draft", draft).with("approved", !isRejected.get()));
        }
    }

    static final class ReleaseDraft extends NamespaceCommand {
        private final Argument<String> at = option("--at", "TIME", "such as 2030-01-31T03:00; now by default");
        private final Argument<String> reason = option("--reason", "TEXT", "shown in the history");

        @Override
        protected void execute(Althing althing) {
            Instant time = at.get().isEmpty() ? Instant.EPOCH : time();
            long draft = draft(althing, this).revision();
            long revision = althing.configAdmin()
                    .drafts()
                    .release(name(), draft, time, reason.get())
                    .await();
            if (at.get().isEmpty()) {
                reportChange("released the draft", revision);
            } else {
                commonOptions.print(
                        "the draft will be released at " + InstantFormat.of(time),
                        Json.of("namespace", name()).with("draft", draft).with("at", time.toString()));
            }
        }

        private Instant time() {
            Instant time = InstantFormat.read(at.get(), Instant.now(), ZoneId.systemDefault());
            if (time.isBefore(Instant.now())) {
                throw CommandFailure.misused("--at is in the past: " + InstantFormat.of(time));
            }
            return time;
        }
    }
}
