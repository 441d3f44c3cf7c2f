package io.althing.cli.migrate;

import io.althing.cli.command.Argument;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.Part;
import io.althing.cli.migrate.engine.Part.Match;
import io.althing.cli.migrate.engine.Pass;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ProgressLine;
import io.althing.cli.terminal.ReplacedFiles;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import java.io.Closeable;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The base class of the `migrate from` commands, which copy the data of another system into the
/// cluster.
///
/// The whole source is read and compared with the cluster before the first write, so a damaged
/// source or a conflict changes nothing. Items that the cluster already has are not written again,
/// so a second run continues an interrupted one.
///
/// A subclass reads its system's data into an [Inventory]. It throws an [IOException] that names
/// the cause if the source is damaged, belongs to another system, or cannot be reached.
public abstract class MigrateCommand extends ClusterCommand {
    private final String system;
    private final String addressLabel;
    private final String fileDescription;
    private final String description;
    private final List<Closeable> resources = new ArrayList<>();
    private @Nullable Path file;
    private String address = "";
    private final Argument<Boolean> isDry =
            flag("--dry-run", "write nothing: show what would move, and what would not");
    private final Argument<Boolean> isReplacing = flag(
            "--replace",
            "replace what the cluster has under the same name with other content, after saving a snapshot");
    private final Argument<Boolean> skipsSnapshot =
            flag("--without-snapshot", "with --replace: keep no copy of the replaced data");
    private final Argument<Boolean> compares =
            flag("--compare", "write nothing: only compare; the exit code is 1 if something is missing or different");
    private boolean comparesOnly;

    /// Creates the command for one source system.
    ///
    /// @param system the name of the subcommand, such as `etcd`
    /// @param addressLabel the placeholder for the value of `--from` in the help text, such as
    ///     `HOST:PORT`; empty if the command reads only files
    /// @param fileDescription the help text that says which files the command reads
    /// @param description the help text that says which data the command copies
    protected MigrateCommand(String system, String addressLabel, String fileDescription, String description) {
        this.system = system;
        this.addressLabel = addressLabel;
        this.fileDescription = fileDescription;
        this.description = description;
    }

    /// Reads the source from a file or directory, which is known to exist, into the inventory. Must
    /// not write anything.
    protected abstract void readFile(Path file, Althing althing, Inventory inventory) throws IOException;

    /// Reads a running system into the inventory. Must not write anything. It is called a second
    /// time for the final comparison, which therefore detects what clients have changed in the
    /// source meanwhile.
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        throw new IOException("a running " + system + " is copied by `ctl migrate follow`");
    }

    /// Returns the password or token for the running source system, or an empty string. It comes
    /// from an environment variable, because other users of the machine can see command-line
    /// options.
    protected final String sourcePassword() {
        return commonOptions.terminal().variable("ALTHING_FROM_PASSWORD");
    }

    /// Returns whether `--compare` was given. Such a run writes nothing, so it does not need
    /// options such as `--make-permanent`.
    protected final boolean isComparing() {
        return comparesOnly || compares.get();
    }

    /// Makes the command behave as if `--compare` was given.
    protected final void compareOnly() {
        comparesOnly = true;
    }

    /// Completes the sentence "--replace …" in the refusal of other content.
    protected String effectOfReplace() {
        return "overwrites it";
    }

    protected final void closeAtEnd(Closeable resource) {
        resources.add(resource);
    }

    @Override
    protected void declareFirst(Arguments arguments) {
        arguments.name(
                system,
                description,
                "It can be repeated: what the cluster has already is not written again. It ends with a comparison.",
                "Exit code: 3 if data of the source is left out.");
        arguments
                .parameter("FILE", fileDescription, Path.class, value -> file = value)
                .arity(addressLabel.isEmpty() ? "1" : "0..1");
        if (!addressLabel.isEmpty()) {
            arguments.option("--from", addressLabel, "the running system, instead of FILE", value -> address = value);
        }
    }

    @Override
    public Integer call() throws Exception {
        if ((file == null) == address.isEmpty()) {
            throw CommandFailure.misused("give either FILE or --from " + addressLabel);
        }
        if (file != null && !Files.isReadable(file)) {
            throw CommandFailure.misused("there is no file " + file + " that you may read; "
                    + (addressLabel.isEmpty()
                            ? "`ctl migrate follow` copies a running system"
                            : "give the address of a running system with --from"));
        }
        if (isComparing() && (isDry.get() || isReplacing.get())) {
            throw CommandFailure.misused("--compare writes nothing: omit --dry-run and --replace");
        }
        try {
            return super.call();
        } finally {
            while (!resources.isEmpty()) {
                resources.removeLast().close();
            }
        }
    }

    @Override
    protected final void execute(Althing althing) {
        String outcome = "nothing was written";
        try {
            Inventory inventory = read(althing);
            List<Pass<?>> before = pass(inventory, "checking", Set.of());
            print(before, inventory);
            if (isComparing()) {
                requireEqual(before, 0, inventory);
                return;
            }
            requireNoConflict(before);
            if (isDry.get()) {
                long due = sum(before, Match.MISSING) + sum(before, Match.DIFFERENT);
                commonOptions.print("dry run: would write " + due + " items; nothing was written", "wouldWrite", due);
                requireComplete(inventory);
                return;
            }
            boolean replaces = sum(before, Match.DIFFERENT) > 0;
            if (replaces && !skipsSnapshot.get()) {
                saveSnapshot(althing);
            }
            outcome = "a part may have been written: run the same command again to continue";
            for (Pass<?> run : before) {
                run.prepare();
            }
            Set<Match> due = replaces ? Set.of(Match.MISSING, Match.DIFFERENT) : Set.of(Match.MISSING);
            long written = pass(inventory, "copying", due).stream()
                    .mapToLong(Pass::written)
                    .sum();
            Inventory last = file == null ? read(althing) : inventory;
            if (last.leftOut() != inventory.leftOut()) {
                last.omissions().forEach(this::print);
            }
            requireEqual(pass(last, "comparing", Set.of()), written, last);
        } catch (IOException e) {
            throw CommandFailure.failed(e.getMessage() + "; " + outcome);
        } catch (UncheckedIOException e) {
            throw CommandFailure.failed(
                    Objects.requireNonNullElse(e.getCause(), e).getMessage() + "; " + outcome);
        } catch (AlthingException e) {
            throw CommandFailure.failed(CommandFailure.explain(e) + "; " + outcome);
        }
    }

    /// Only a snapshot holds every kind of data that a copy can replace, such as users and ACLs.
    private void saveSnapshot(Althing althing) throws IOException {
        Path saved;
        try {
            saved = ReplacedFiles.create(commonOptions.terminal(), system, ".snapshot");
            download(althing, saved);
        } catch (IOException | AlthingException e) {
            throw new IOException(
                    "--replace cannot save a snapshot (" + e.getMessage() + "): it needs the role root and space in"
                            + " ~/.local/state or $XDG_STATE_HOME; add --without-snapshot to keep no copy",
                    e);
        }
        commonOptions.printNote("the replaced data stays for " + ReplacedFiles.KEPT.toDays() + " days in the snapshot "
                + saved + " (see `ctl snapshot restore`)");
    }

    private void download(Althing althing, Path saved) throws IOException {
        try (var out = new FileOutputStream(saved.toFile())) {
            // A snapshot has the state of one member. A linearizable read lets that member catch up.
            althing.kv().get(system).await();
            try (var snapshot = althing.maintenance().snapshot()) {
                snapshot.writeTo(out, _ -> {});
            }
            out.getFD().sync();
        } catch (IOException | AlthingException e) {
            Files.deleteIfExists(saved);
            throw e;
        }
    }

    private Inventory read(Althing althing) throws IOException {
        var inventory = new Inventory();
        try (var progress = new ProgressLine(commonOptions.terminal(), "reading")) {
            progress.at(0, 0, file == null ? system : file.toString());
            if (file == null) {
                readRunning(address, althing, inventory);
            } else {
                readFile(file, althing, inventory);
            }
        }
        return inventory;
    }

    private List<Pass<?>> pass(Inventory inventory, String activity, Set<Match> toWrite) throws IOException {
        List<Pass<?>> runs = new ArrayList<>();
        for (Part<?> part : inventory.parts()) {
            long total = part.count();
            try (var line = new ProgressLine(commonOptions.terminal(), activity + " " + part.kind())) {
                runs.add(Pass.of(
                        part, toWrite, done -> line.at(done, total, done + (total > 0 ? " of " + total : ""))));
            }
        }
        return runs;
    }

    private void requireNoConflict(List<Pass<?>> runs) {
        if (!isReplacing.get() && sum(runs, Match.DIFFERENT) > 0) {
            throw CommandFailure.failed("the cluster has other content for " + examples(runs, Match.DIFFERENT)
                    + "; nothing was written: --replace " + effectOfReplace());
        }
    }

    private void requireEqual(List<Pass<?>> runs, long written, Inventory inventory) {
        long total = runs.stream().mapToLong(Pass::total).sum();
        long equal = sum(runs, Match.EQUAL);
        String done = isComparing() ? "" : "wrote " + written + " items; ";
        if (equal < total) {
            String missing = examples(runs, Match.MISSING);
            String different = examples(runs, Match.DIFFERENT);
            throw CommandFailure.failed(done + (total - equal) + " of " + total + " items differ"
                    + (missing.isEmpty() ? "" : "; missing in the cluster are " + missing)
                    + (different.isEmpty() ? "" : "; other content have " + different)
                    + (isComparing() ? "" : "; stop the clients that write, and run it again with --replace"));
        }
        commonOptions.print(
                done + "all " + total
                        + (inventory.leftOut() == 0 ? " items of the source" : " items that can be copied")
                        + " are equal in the cluster",
                Json.of("written", written).with("compared", total));
        requireComplete(inventory);
    }

    private static void requireComplete(Inventory inventory) {
        if (inventory.leftOut() > 0) {
            throw CommandFailure.incomplete(inventory.leftOut() + " items of the source are left out, in whole or in"
                    + " part: check the lines `does not carry over` before you turn the source off");
        }
    }

    private static long sum(List<Pass<?>> runs, Match match) {
        return runs.stream().mapToLong(run -> run.count(match)).sum();
    }

    private static String examples(List<Pass<?>> runs, Match match) {
        return runs.stream()
                .filter(run -> run.count(match) > 0)
                .map(run -> run.examples(match))
                .collect(Collectors.joining(", and "));
    }

    private void print(List<Pass<?>> runs, Inventory inventory) {
        listing(runs)
                .json(run -> Json.of("kind", run.kind())
                        .with("inSource", run.total())
                        .with("missing", run.count(Match.MISSING))
                        .with("equal", run.count(Match.EQUAL))
                        .with("different", run.count(Match.DIFFERENT)))
                .column("DATA", Pass::kind)
                .fields("inSource", "missing", "equal", "different")
                .print();
        inventory.omissions().forEach(this::print);
    }

    private void print(Inventory.Omission omission) {
        commonOptions.print(
                "does not carry over: " + omission.text(),
                Json.of("omitted", omission.kind())
                        .with("count", omission.count())
                        .with("examples", omission.examples())
                        .with("advice", omission.advice()));
    }
}
