package io.althing.cli.object;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandGroup;
import io.althing.cli.command.Subcommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.LineDiff;
import io.althing.client.Althing;
import io.althing.client.admin.ObjectHistory;
import io.althing.client.kv.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/// The commands `object history` and `object restore`. They show the changes of any Kubernetes
/// object and revert them, which kubectl cannot do.
public final class ObjectCommands {
    private ObjectCommands() {}

    public static CommandLine of() {
        return CommandGroup.of(
                Subcommand.of(
                        "history",
                        History::new,
                        "Show who changed an object and how, the newest change first. The object may be deleted."),
                Subcommand.of(
                        "restore",
                        Restore::new,
                        "Write an object again as it was at a revision, except for its status. The"
                                + " object may be deleted."));
    }

    private abstract static class AboutObject extends ClusterCommand {
        final Argument<String> resource = parameter("KIND", "as for kubectl, such as deployment or cm");
        final Argument<String> name = parameter("NAME");
        private final Argument<String> namespace =
                option("-n,--namespace", "NAME", "the namespace of the object (default: default)", "default");

        ObjectHistory object(Althing althing) {
            return althing.objectHistory(resource.get(), namespace.get(), name.get());
        }
    }

    private static final class History extends AboutObject {
        private final Argument<Integer> limit = option("--limit", "N", "the most changes to show (default: 10)", 10);

        @Override
        protected void execute(Althing althing) {
            List<ObjectHistory.Change> changes = new ArrayList<>();
            // Fetch one change more than is shown, as the base for the diff of the oldest shown change.
            while (changes.size() <= limit.get()) {
                var page = object(althing)
                        .changes(
                                changes.isEmpty() ? 0 : changes.getLast().revision(),
                                Math.min(999, limit.get() - changes.size()) + 1)
                        .await();
                if (!changes.addAll(page)) {
                    break;
                }
            }
            for (int i = 0; i < Math.min(limit.get(), changes.size()); i++) {
                print(changes.get(i), i + 1 < changes.size() ? changes.get(i + 1) : null);
            }
        }

        private void print(ObjectHistory.Change change, ObjectHistory.@Nullable Change earlier) {
            if (commonOptions.isStructured()) {
                commonOptions.print(Json.from(change));
                return;
            }
            commonOptions.print("revision " + change.revision() + ": "
                    + change.type().toLowerCase(Locale.ROOT) + " " + InstantFormat.of(change.time())
                    + (change.user().isEmpty() ? "" : " by " + EscapedText.cell(change.user())));
            if (!change.type().equals("DELETED")) {
                String before = earlier == null || earlier.type().equals("DELETED") ? "" : earlier.yaml();
                LineDiff.between(Bytes.of(before), Bytes.of(change.yaml())).forEach(commonOptions::print);
            }
            commonOptions.print("");
        }
    }

    private static final class Restore extends AboutObject {
        private final Argument<Long> revision = parameter("REVISION", "one that `object history` shows", Long.class);

        @Override
        protected void execute(Althing althing) {
            ObjectHistory.Restored restored =
                    object(althing).restore(revision.get()).await();

            commonOptions.print(
                    resource + " " + name + (restored.isCreated() ? " is created again" : " is restored")
                            + " as it was at revision " + revision + "; its revision is " + restored.revision(),
                    Json.from(restored));
        }
    }
}
