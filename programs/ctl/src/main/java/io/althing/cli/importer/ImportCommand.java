package io.althing.cli.importer;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.PermanenceOption;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.ProgressLine;
import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.UnknownOutcomeException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/// The command `import`, which imports keys from a file. The whole file is validated before the
/// first key is written, so an invalid file changes nothing. A pipe cannot be read twice, so its
/// keys are written as they are read.
public final class ImportCommand extends CtlCommand {
    private static final String PIPE = "-";

    private long leftOut;
    private final PermanenceOption permanence = include(new PermanenceOption());
    private final Argument<String> file = parameter("FILE", "the file, or - for standard input");
    private final Argument<Boolean> isGuarded = flag("--if-absent", "do not replace existing keys");
    private final Argument<Boolean> isDry =
            flag("--dry-run", "write nothing: check the file, and show how many of its keys exist");

    @Override
    public Integer call() {
        long total = isPipe() ? 0 : check();
        ImportWriter.Mode mode = isDry.get()
                ? ImportWriter.Mode.LOOK
                : isGuarded.get() ? ImportWriter.Mode.WRITE_IF_ABSENT : ImportWriter.Mode.WRITE;
        ImportSummary importSummary;
        try (Althing althing = commonOptions.connect();
                ProgressLine progressLine =
                        new ProgressLine(commonOptions.terminal(), isDry.get() ? "looking" : "importing")) {
            String of = total > 0 ? " of " + total + " keys" : " keys";
            ImportWriter importWriter =
                    new ImportWriter(althing.kv(), mode, so -> progressLine.at(so.all(), total, so.all() + of));
            load(importWriter);
            importSummary = importWriter.tally();
        }
        printSummary(importSummary);
        if (leftOut > 0) {
            throw CommandFailure.incomplete("left out " + leftOut + (leftOut == 1 ? " key" : " keys")
                    + " with a lease, which would never expire here: add --make-permanent to import such keys");
        }
        return 0;
    }

    private boolean isPipe() {
        return file.get().equals(PIPE)
                || Files.exists(Path.of(file.get())) && !Files.isRegularFile(Path.of(file.get()));
    }

    /// Validates the whole file, and returns the number of keys in it.
    private long check() {
        long keys = 0;
        try (ImportReader entries = new ImportReader(open());
                ProgressLine progressLine = new ProgressLine(commonOptions.terminal(), "reading")) {
            while (entries.next() != null) {
                keys++;
                progressLine.at(0, 0, keys + " keys");
            }
        } catch (ImportFormatException e) {
            throw CommandFailure.misused(e.getMessage() + "; nothing was written");
        } catch (IOException e) {
            throw unreadable(e, "nothing was written");
        }
        return keys;
    }

    private void load(ImportWriter importWriter) {
        try (ImportReader entries = new ImportReader(open())) {
            for (ImportEntry each = entries.next(); each != null; each = entries.next()) {
                if (each.hadLease() && !permanence.isGiven()) {
                    leftOut++;
                } else {
                    importWriter.add(each);
                }
            }
            importWriter.flush();
        } catch (ImportFormatException e) {
            finish(importWriter);
            String what = e.getMessage() + "; " + done(importWriter.tally());
            throw isUntouched(importWriter.tally()) ? CommandFailure.misused(what) : CommandFailure.failed(what);
        } catch (IOException e) {
            finish(importWriter);
            throw unreadable(e, done(importWriter.tally()));
        } catch (AlthingException e) {
            throw broken(importWriter, e);
        }
        if (importWriter.tally().all() == 0 && leftOut == 0) {
            throw CommandFailure.failed("no keys found in " + (file.get().equals(PIPE) ? "standard input" : file.get())
                    + ": nothing was written");
        }
    }

    /// After a failure, writes the keys that were already read, so that the user can continue the
    /// import from one position in the file.
    private void finish(ImportWriter importWriter) {
        try {
            importWriter.flush();
        } catch (AlthingException e) {
            throw broken(importWriter, e);
        }
    }

    private CommandFailure broken(ImportWriter importWriter, AlthingException failure) {
        List<ImportEntry> left = importWriter.open();
        String why = CommandFailure.explain(failure);
        if (left.isEmpty()) {
            return CommandFailure.failed(why + "; " + done(importWriter.tally()));
        }
        String where = left.size() == 1
                ? named(left.getFirst())
                : left.size() + " keys from " + named(left.getFirst()) + " on";
        String open = failure instanceof UnknownOutcomeException
                ? "; it is unknown whether they were written; running the import again is safe"
                : "";
        return CommandFailure.failed(where + ": " + why + open + "; " + done(importWriter.tally()));
    }

    private static String named(ImportEntry importEntry) {
        return "line " + importEntry.line() + ", key '" + EscapedText.cell(importEntry.key()) + "'";
    }

    private boolean isUntouched(ImportSummary importSummary) {
        return isDry.get() || importSummary.keys() == 0;
    }

    /// Describes what happened to the keys before the failure.
    private String done(ImportSummary importSummary) {
        return isUntouched(importSummary)
                ? "nothing was written"
                : "the first " + importSummary.all() + " keys were processed and " + importSummary.keys()
                        + " of them written" + ", and no later ones";
    }

    private CommandFailure unreadable(IOException failure, String done) {
        String what = switch (failure) {
            case NoSuchFileException _ -> "there is no file " + file;
            case AccessDeniedException _ -> "you may not read " + file;
            default -> file + " cannot be read: " + failure.getMessage();
        };
        return CommandFailure.misused(what + "; " + done);
    }

    private Reader open() throws IOException {
        // Rejects invalid UTF-8 instead of replacing it.
        return file.get().equals(PIPE)
                ? new InputStreamReader(commonOptions.terminal().in(), StandardCharsets.UTF_8.newDecoder())
                : Files.newBufferedReader(Path.of(file.get()));
    }

    private void printSummary(ImportSummary importSummary) {
        if (isDry.get()) {
            String existing = isGuarded.get()
                    ? " exist already and would not be changed"
                    : " exist already and would be replaced";
            long keys = isGuarded.get() ? importSummary.keys() : importSummary.all();
            commonOptions.print(
                    "would write " + keys + " keys; " + importSummary.existing() + existing,
                    Json.of("wouldWrite", keys).with("there", importSummary.existing()));
            return;
        }
        String existing =
                isGuarded.get() ? "; " + importSummary.existing() + " existed already and were not changed" : "";
        commonOptions.print(
                "wrote " + importSummary.keys() + " keys, " + ByteSize.of(importSummary.bytes()) + existing,
                Json.of("written", importSummary.keys())
                        .with("bytes", importSummary.bytes())
                        .with("leftAlone", importSummary.existing()));
        if (importSummary.leases() > 0) {
            commonOptions.printNote(importSummary.leases()
                    + " of them had a lease in the source; here they have none and stay until they"
                    + " are deleted");
        }
    }
}
