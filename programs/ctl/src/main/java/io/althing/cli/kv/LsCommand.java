package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Result;

/// The command `ls`. It shows the keys and folders directly below a prefix.
public final class LsCommand extends CtlCommand {
    private final Argument<String> prefix = optionalParameter("PREFIX", "such as orders/; all keys by default", "");
    private final Argument<Long> revision = option("--rev", "N", "read at this revision", 0L);

    @Override
    public Integer call() {
        Bytes from = commonOptions.bytes(prefix.get());
        try (Althing althing = commonOptions.connect()) {
            FolderListing folderListing = new FolderListing(
                    althing.kv(),
                    total(commonOptions, althing, from, revision.get()).revision());
            if (commonOptions.isStructured()) {
                folderListing.children(from, child -> commonOptions.print(json(child)));
                return 0;
            }
            try (TextTable textTable = new TextTable(commonOptions.terminal().out(), "NAME", "KEYS")) {
                folderListing.children(
                        from,
                        child -> textTable.row(
                                EscapedText.escaped(child.name()),
                                child.isFolder() ? String.valueOf(child.keys()) : ""));
            }
        }
        return 0;
    }

    /// Counts the keys with a prefix. The result also has the revision that all further reads must
    /// use.
    static Result.Found total(CommonOptions commonOptions, Althing althing, Bytes prefix, long revision) {
        if (revision < 0) {
            throw CommandFailure.misused("--rev must be at least 1");
        }
        Result.Found total = althing.kv()
                .get(Get.of(Keys.prefix(prefix)).countOnly().atRevision(revision))
                .await();
        if (total.count() == 0 && !prefix.isEmpty()) {
            throw CommandFailure.failed(
                    "no key begins with '" + EscapedText.escaped(prefix) + "'; `althing ctl ls` shows what there is");
        }
        if (total.count() == 0) {
            commonOptions.printNote("there are no keys");
        }
        return revision == 0 ? total : new Result.Found(revision, total.entries(), total.count(), total.isMore());
    }

    static Json json(FolderListing.Child child) {
        return child.isFolder()
                ? Json.of("prefix", child.name()).with("keys", child.keys())
                : Json.of("key", child.name());
    }
}
