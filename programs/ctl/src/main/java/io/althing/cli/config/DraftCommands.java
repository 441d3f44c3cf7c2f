package io.althing.cli.config;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.Editor;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Terminal;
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
        private String reason = "";

        Edit(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name(
                    "edit",
                    "Edit the draft, or the current release as a new draft, in $VISUAL or $EDITOR. If another"
                            + " change came first, the editor opens again with both.");
            arguments.option("--reason", "TEXT", "shown to reviewers and in the history", value -> reason = value);
        }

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
                            "namespace",
                            name().path(),
                            "draft",
                            saved.revision());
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
                return drafts.save(name(), edited, original, reason).await();
            } catch (RuntimeException e) {
                commonOptions.printNote("your text is in " + file);
                throw e;
            }
        }
    }

    static final class Review extends NamespaceCommand {
        private boolean isRejected;
        private String comment = "";

        Review(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("review", "Approve or reject the draft of another user.");
            arguments.flag("--reject", "reject it", value -> isRejected = value);
            arguments.option("--comment", "TEXT", "for its authors", value -> comment = value);
        }

        @Override
        protected void execute(Althing althing) {
            long draft = draft(althing, this).revision();
            althing.configAdmin()
                    .drafts()
                    .review(name(), draft, !isRejected, comment)
                    .await();
            commonOptions.print(
                    (isRejected ? "rejected" : "approved") + " the draft " + draft,
                    "namespace",
                    name().path(),
                    "draft",
                    draft,
                    "approved",
                    !isRejected);
        }
    }

    static final class ReleaseDraft extends NamespaceCommand {
        private String at = "";
        private String reason = "";

        ReleaseDraft(Terminal terminal) {
            super(terminal);
        }

        @Override
        public void declare(Arguments arguments) {
            super.declare(arguments);
            arguments.name("release", "Release the draft for all clients, now or at a time.");
            arguments.option("--at", "TIME", "such as 2030-01-31T03:00; now by default", value -> at = value);
            arguments.option("--reason", "TEXT", "shown in the history", value -> reason = value);
        }

        @Override
        protected void execute(Althing althing) {
            Instant time = at.isEmpty() ? Instant.EPOCH : time();
            long draft = draft(althing, this).revision();
            long revision = althing.configAdmin()
                    .drafts()
                    .release(name(), draft, time, reason)
                    .await();
            if (at.isEmpty()) {
                reportChange("released the draft", revision);
            } else {
                commonOptions.print(
                        "the draft will be released at " + InstantFormat.of(time),
                        "namespace",
                        name().path(),
                        "draft",
                        draft,
                        "at",
                        time.toString());
            }
        }

        private Instant time() {
            Instant time;
            try {
                time = InstantFormat.read(at, Instant.now(), ZoneId.systemDefault());
            } catch (IllegalArgumentException e) {
                throw CommandFailure.misused(String.valueOf(e.getMessage()));
            }
            if (time.isBefore(Instant.now())) {
                throw CommandFailure.misused("--at is in the past: " + InstantFormat.of(time));
            }
            return time;
        }
    }
}
