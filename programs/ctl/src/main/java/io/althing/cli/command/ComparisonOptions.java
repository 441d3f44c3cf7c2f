package io.althing.cli.command;

import io.althing.cli.terminal.EscapedText;
import java.io.IOException;
import java.util.Map;
import java.util.ServiceLoader;

/// The options of a command that gives up one of two histories, and first shows how they differ.
public final class ComparisonOptions extends ArgumentGroup {
    private final Argument<Boolean> isSkipped =
            flag("--no-compare", "do not first show what each side has that the other lacks");
    private final Argument<String> secretKeys =
            option("--secret-keys", "file:PATH", "the master keys, for the comparison; ALTHING_SECRET_KEYS by default");
    private final Argument<String> workDirectory =
            option("--work-dir", "DIR", "where the comparison creates its temporary folder");

    /// Shows the comparison of two sides; see [HistoryComparer].
    public void show(CommonOptions commonOptions, String first, String second) {
        if (!isSkipped.get()) {
            show(
                    commonOptions,
                    first,
                    second,
                    Map.of("secret-keys", secretKeys.get(), "work-dir", workDirectory.get()));
        }
    }

    /// Prints the comparison to standard error. If a side cannot be read, this is only a warning:
    /// such commands are needed most when something is broken, and they keep the losing side.
    public static void show(CommonOptions commonOptions, String first, String second, Map<String, String> flags) {
        try {
            HistoryComparer comparer = ServiceLoader.load(HistoryComparer.class)
                    .findFirst()
                    .orElseThrow(() -> new IOException("this program has only the client's libraries"));
            commonOptions.terminal().err().println(comparer.compare(commonOptions, first, second, flags));
        } catch (IOException | CommandFailure e) {
            commonOptions.printNote("warning: the two sides could not be compared. That needs"
                    + " the authorities of both sides"
                    + " in the file of --cacert, and the master key (see `ctl history compare --help`): "
                    + EscapedText.line(String.valueOf(e.getMessage())));
        }
    }
}
