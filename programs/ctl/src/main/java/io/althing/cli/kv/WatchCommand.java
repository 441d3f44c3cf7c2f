package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.kv.Keys;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchReader;
import java.util.Locale;

/// Shows changes of keys live.
public final class WatchCommand extends CtlCommand {
    private final Argument<String> key = parameter("KEY", "the key, or with --prefix the prefix");
    private final Argument<Boolean> isPrefix =
            flag("--prefix", "all keys that begin with KEY; all keys if it is empty");
    private final Argument<Long> revision = option("--rev", "N", "begin with the changes of this revision", 0L);
    private final Argument<Long> count = option("--count", "N", "end after N events", Long.MAX_VALUE);

    @Override
    public Integer call() {
        if (revision.get() < 0 || count.get() < 1) {
            throw CommandFailure.misused("--rev and --count must be at least 1");
        }
        Keys keys =
                isPrefix.get() ? Keys.prefix(commonOptions.bytes(key.get())) : Keys.one(commonOptions.key(key.get()));
        try (Althing althing = commonOptions.connect();
                WatchReader reader = althing.watches().read(Watch.of(keys).since(revision.get()))) {
            commonOptions.printNote("watching from revision " + reader.started() + " on");
            long shown = 0;
            // Also stop when the output pipe is closed.
            while (shown < count.get() && !commonOptions.terminal().out().checkError()) {
                for (WatchEvent event : reader.next()) {
                    if (shown++ < count.get()) {
                        show(event);
                    }
                }
            }
        }
        return 0;
    }

    private void show(WatchEvent event) {
        if (commonOptions.isStructured()) {
            commonOptions.print(json(event));
            return;
        }
        String name = String.format(Locale.ROOT, "%-8d  %-6s  ", event.revision(), kind(event));
        boolean isPut = event.kind() == WatchEvent.Kind.PUT;
        commonOptions.print(name
                + EscapedText.escaped(event.key())
                + (isPut ? "  " + EscapedText.cell(event.entry().value()) : ""));
    }

    static String kind(WatchEvent event) {
        return event.kind().name().toLowerCase(Locale.ROOT);
    }

    static Json json(WatchEvent event) {
        Json json = Json.of("event", event.kind());
        return event.kind() == WatchEvent.Kind.PUT
                ? json.withAll(Json.of(event.entry(), true))
                : json.with("key", event.key()).with("modRevision", event.revision());
    }
}
