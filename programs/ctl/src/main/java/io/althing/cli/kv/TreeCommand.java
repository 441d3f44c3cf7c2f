package io.althing.cli.kv;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Result;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// Shows all levels of keys as a tree.
public final class TreeCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private String prefix = "";
    private int depth = Integer.MAX_VALUE;
    private long revision;

    public TreeCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments
                .parameter("PREFIX", "such as orders/; all keys by default", value -> prefix = value)
                .arity("0..1");
        arguments.option("--depth", "N", "number of levels, all by default", int.class, value -> depth = value);
        arguments.option("--rev", "N", "read at this revision", long.class, value -> revision = value);
    }

    @Override
    public Integer call() {
        if (depth < 1) {
            throw CommandFailure.misused("--depth must be at least 1, not " + depth);
        }
        Bytes from = commonOptions.bytes(prefix);
        try (Althing althing = commonOptions.connect()) {
            Result.Found total = LsCommand.total(commonOptions, althing, from, revision);
            FolderListing folderListing = new FolderListing(althing.kv(), total.revision());
            if (commonOptions.isStructured()) {
                list(folderListing, from, depth);
            } else {
                commonOptions.print(
                        (from.isEmpty() ? "all keys" : EscapedText.escaped(from)) + " (" + total.count() + ")");
                draw(folderListing, from, "", depth);
            }
        }
        return 0;
    }

    private void list(FolderListing folderListing, Bytes from, int levels) {
        folderListing.children(from, child -> {
            commonOptions.print(LsCommand.json(child));
            if (child.isFolder() && levels > 1) {
                list(folderListing, child.name(), levels - 1);
            }
        });
    }

    /// Prints the entries below a prefix, recursively. Each entry is held back until the next one
    /// arrives, because the last entry is drawn differently.
    private void draw(FolderListing folderListing, Bytes from, String indent, int levels) {
        Deque<FolderListing.Child> waiting = new ArrayDeque<>();
        Consumer<Boolean> drawNext = isLast -> {
            FolderListing.Child child = waiting.remove();
            String keys = child.isFolder() ? " (" + child.keys() + ")" : "";
            String name = EscapedText.escaped(suffix(child.name(), from));
            commonOptions.print(indent + (isLast ? "└── " : "├── ") + name + keys);
            if (child.isFolder() && levels > 1) {
                draw(folderListing, child.name(), indent + (isLast ? "    " : "│   "), levels - 1);
            }
        };
        folderListing.children(from, child -> {
            waiting.add(child);
            if (waiting.size() > 1) {
                drawNext.accept(false);
            }
        });
        if (!waiting.isEmpty()) {
            drawNext.accept(true);
        }
    }

    private static Bytes suffix(Bytes name, Bytes from) {
        byte[] all = name.toArray();
        return Bytes.of(Arrays.copyOfRange(all, from.size(), all.length));
    }
}
