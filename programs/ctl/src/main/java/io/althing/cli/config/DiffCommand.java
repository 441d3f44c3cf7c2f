package io.althing.cli.config;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.LineDiff;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin.Release;
import io.althing.client.config.ConfigName;
import io.althing.client.kv.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// The command `config diff`. It compares two releases of a namespace, or a folder with the
/// cluster's current releases.
final class DiffCommand extends ClusterCommand {
    /// The options that select a namespace and two of its releases.
    static final class Releases extends ArgumentGroup {
        private final NamespaceOptions namespaceOptions = include(new NamespaceOptions());
        private final Argument<Long> from = option("--from", "RELEASE", "by default the one before --to", 0L);
        private final Argument<Long> to = option("--to", "RELEASE", "by default the newest", 0L);
    }

    private final Releases releases = new Releases();
    private final Argument<Path> folder = optionalParameter("FOLDER", "as `config export` writes it", Path.class);
    private final FolderComparison comparison = include(new FolderComparison());

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments.together(releases);
    }

    @Override
    protected void execute(Althing althing) throws IOException {
        Path compared = folder.orNull();
        boolean isNamespace = releases.namespaceOptions.isGiven();
        if (compared != null && !isNamespace) {
            List<FolderComparison.Difference> differences = comparison.compare(althing, compared);
            differences.forEach(
                    each -> show(each.name(), each.before(), each.file().text()));
            if (differences.isEmpty()) {
                commonOptions.printNote("the cluster has these files already");
            }
        } else if (compared == null && isNamespace) {
            ConfigName name = releases.namespaceOptions.name();
            List<Release> newer = release(althing, name, releases.to.get(), 2);
            Release older = releases.from.get() != 0
                    ? release(althing, name, releases.from.get(), 1).getFirst()
                    : newer.size() > 1 ? newer.getLast() : null;
            show(
                    name,
                    older == null ? "" : older.file().text(),
                    newer.getFirst().file().text());
        } else {
            throw CommandFailure.misused("give either a folder, or a namespace with --app");
        }
    }

    /// Returns up to `count` releases, newest first, starting with the release `revision`. A
    /// revision of 0 means the newest release.
    private static List<Release> release(Althing althing, ConfigName name, long revision, int count) {
        List<Release> found = althing.configAdmin()
                .history(name, revision == 0 ? 0 : revision + 1, count)
                .await();
        if (found.isEmpty() || revision != 0 && found.getFirst().revision() != revision) {
            throw CommandFailure.failed("the namespace " + name + " has no "
                    + (revision == 0 ? "release" : "release " + revision) + "; `config history` shows all");
        }
        return found;
    }

    private void show(ConfigName name, String before, String now) {
        if (commonOptions.isStructured()) {
            commonOptions.print(
                    Json.of("namespace", name.path()).with("before", before).with("now", now));
            return;
        }
        commonOptions.print(EscapedText.cell(name.path()));
        LineDiff.between(Bytes.of(before), Bytes.of(now)).forEach(commonOptions::print);
    }
}
