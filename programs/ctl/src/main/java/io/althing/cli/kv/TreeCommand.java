package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Result;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Consumer;

/// Shows all levels of keys as a tree.
public final class TreeCommand extends CtlCommand {
    private final Argument<String> prefix = optionalParameter("PREFIX", "such as orders/; all keys by default", "");
    private final Argument<Integer> depth =
            option("--depth", "N", "number of levels, all by default", Integer.MAX_VALUE);
    private final Argument<Long> revision = option("--rev", "N", "read at this revision", 0L);

    @Override
    public Integer call() {
        CommandFailure.requireAtLeast(1, "--depth", depth.get());
        Bytes from = commonOptions.bytes(prefix.get());
        try (Althing althing = commonOptions.connect()) {
            Result.Found total = LsCommand.total(commonOptions, althing, from, revision.get());
            FolderListing folderListing = new FolderListing(althing.kv(), total.revision());
            if (commonOptions.isStructured()) {
                list(folderListing, from, depth.get());
            } else {
                commonOptions.print(
                        (from.isEmpty() ? "all keys" : EscapedText.escaped(from)) + " (" + total.count() + ")");
                draw(folderListing, from, "", depth.get());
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
