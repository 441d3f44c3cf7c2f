package io.althing.cli.kv;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Result;
import java.util.concurrent.Callable;

/// The command `ls`. It shows the keys and folders directly below a prefix.
public final class LsCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private String prefix = "";
    private long revision;

    public LsCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments
                .parameter("PREFIX", "such as orders/; all keys by default", value -> prefix = value)
                .arity("0..1");
        arguments.option("--rev", "N", "read at this revision", long.class, value -> revision = value);
    }

    @Override
    public Integer call() {
        Bytes from = commonOptions.bytes(prefix);
        try (Althing althing = commonOptions.connect()) {
            FolderListing folderListing = new FolderListing(
                    althing.kv(), total(commonOptions, althing, from, revision).revision());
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

    static JsonObject json(FolderListing.Child child) {
        JsonObject out = new JsonObject();
        Json.add(out, child.isFolder() ? "prefix" : "key", child.name());
        if (child.isFolder()) {
            out.addProperty("keys", child.keys());
        }
        return out;
    }
}
