package io.althing.cli.kv;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import io.althing.client.kv.Keys;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchEvent;
import io.althing.client.watch.WatchReader;
import java.util.Locale;
import java.util.concurrent.Callable;

/// Shows changes of keys live.
public final class WatchCommand implements Callable<Integer>, HasArguments {
    private final CommonOptions commonOptions;
    private String key = "";
    private boolean isPrefix;
    private long revision;
    private long count = Long.MAX_VALUE;

    public WatchCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.parameter("KEY", "the key, or with --prefix the prefix", value -> key = value);
        arguments.flag("--prefix", "all keys that begin with KEY; all keys if it is empty", value -> isPrefix = value);
        arguments.option(
                "--rev", "N", "begin with the changes of this revision", long.class, value -> revision = value);
        arguments.option("--count", "N", "end after N events", long.class, value -> count = value);
    }

    @Override
    public Integer call() {
        if (revision < 0 || count < 1) {
            throw CommandFailure.misused("--rev and --count must be at least 1");
        }
        Keys keys = isPrefix ? Keys.prefix(commonOptions.bytes(key)) : Keys.one(commonOptions.key(key));
        try (Althing althing = commonOptions.connect();
                WatchReader reader = althing.watches().read(Watch.of(keys).since(revision))) {
            commonOptions.printNote("watching from revision " + reader.started() + " on");
            long shown = 0;
            // Also stop when the output pipe is closed.
            while (shown < count && !commonOptions.terminal().out().checkError()) {
                for (WatchEvent event : reader.next()) {
                    if (shown++ < count) {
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

    static JsonObject json(WatchEvent event) {
        JsonObject out = new JsonObject();
        out.addProperty("event", kind(event));
        boolean isPut = event.kind() == WatchEvent.Kind.PUT;
        if (isPut) {
            Json.of(event.entry(), true).entrySet().forEach(each -> out.add(each.getKey(), each.getValue()));
        } else {
            Json.add(out, "key", event.key());
            out.addProperty("modRevision", event.revision());
        }
        return out;
    }
}
