package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Kv;
import java.util.Iterator;
import java.util.stream.Stream;

/// Reads one key, or all keys with a prefix, page by page.
public final class GetCommand extends CtlCommand {
    private static final int PAGE = 500;

    private final Argument<String> key = parameter("KEY", "the key, or with --prefix the prefix");
    private final Argument<Boolean> isPrefix =
            flag("--prefix", "all keys that begin with KEY; all keys if it is empty");
    private final Argument<Long> revision = option("--rev", "N", "read at this revision", 0L);
    private final Argument<Long> limit = option("--limit", "N", "the most keys to show", 0L);
    private final Argument<Boolean> isKeysOnly = flag("--keys-only", "without values");
    private final Argument<Boolean> isRaw = flag("--raw", "write only the unchanged bytes of the value");
    private final Argument<Boolean> isStale = flag("--stale", "accept data that may be old, as a standby has it");

    @Override
    public Integer call() {
        if (revision.get() < 0 || limit.get() < 0) {
            throw CommandFailure.misused("--rev and --limit must be at least 1");
        }
        if (isRaw.get() && (isPrefix.get() || isKeysOnly.get() || commonOptions.isStructured())) {
            throw CommandFailure.misused("--raw is for the value of one key; omit --prefix, --keys-only and -o");
        }
        Keys keys =
                isPrefix.get() ? Keys.prefix(commonOptions.bytes(key.get())) : Keys.one(commonOptions.key(key.get()));
        Get get = (isStale.get() ? Get.of(keys).allowStale() : Get.of(keys)).atRevision(revision.get());
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily);
                Stream<KeyValue> found = found(althing.kv(), isKeysOnly.get() ? get.keysOnly() : get)) {
            show(found.iterator());
        }
        return 0;
    }

    private Stream<KeyValue> found(Kv kv, Get get) {
        int page = limit.get() > 0 ? (int) Math.min(limit.get(), PAGE) : PAGE;
        Stream<KeyValue> all = kv.pages(get, page);
        return limit.get() > 0 ? all.limit(limit.get()) : all;
    }

    private String missing() {
        Bytes bytes = commonOptions.bytes(key.get());
        String what = isPrefix.get() ? "no key begins with " : "there is no key ";
        String when = revision.get() > 0 ? " at revision " + revision : "";
        return what + "'" + EscapedText.escaped(bytes) + "'" + when + "; `althing ctl ls` shows what there is";
    }

    private void show(Iterator<KeyValue> found) {
        if (!found.hasNext()) {
            throw CommandFailure.failed(missing());
        }
        if (commonOptions.isStructured()) {
            found.forEachRemaining(each -> commonOptions.print(Json.of(each, !isKeysOnly.get())));
        } else if (isRaw.get()) {
            byte[] value = found.next().value().toArray();
            commonOptions.terminal().out().write(value, 0, value.length);
        } else if (isKeysOnly.get()) {
            found.forEachRemaining(each -> commonOptions.print(EscapedText.escaped(each.key())));
        } else if (isPrefix.get()) {
            try (TextTable textTable = new TextTable(commonOptions.terminal().out(), "KEY", "REVISION", "VALUE")) {
                found.forEachRemaining(each -> textTable.row(
                        EscapedText.escaped(each.key()),
                        String.valueOf(each.modRevision()),
                        EscapedText.cell(each.value())));
            }
        } else {
            commonOptions.print(EscapedText.lines(found.next().value()));
        }
    }
}
