package io.althing.cli.kv;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.LineDiff;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.KeyValue;
import io.althing.client.watch.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Shows the history of a key.
public final class LogCommand extends CtlCommand {
    private final Argument<String> key = parameter("KEY");
    private final Argument<Long> limit =
            option("--limit", "N", "number of revisions, the newest first; 1000 by default", 1000L);

    @Override
    public Integer call() {
        if (limit.get() < 1) {
            throw CommandFailure.misused("--limit must be at least 1, not " + limit);
        }
        Bytes name = commonOptions.key(key.get());
        try (Althing althing = commonOptions.connect()) {
            KeyHistory keyHistory = KeyHistory.of(althing, name, limit.get());
            if (keyHistory.isEmpty()) {
                throw CommandFailure.failed("there is no key '" + EscapedText.escaped(name)
                        + "', and the cluster has no history of it;"
                        + " `althing ctl ls` shows what there is");
            }
            show(keyHistory);
        }
        return 0;
    }

    private void show(KeyHistory keyHistory) {
        List<List<String>> entries = new ArrayList<>();
        Optional<KeyValue> before = keyHistory.oldest();
        // If events are omitted, the oldest value is not shown. It only serves as the base of the first diff.
        if (keyHistory.leftOut() == 0) {
            before.ifPresent(oldest -> entries.add(entry(oldest, Optional.empty(), " (before compaction)")));
        }
        for (WatchEvent event : keyHistory.events()) {
            boolean isPut = event.kind() == WatchEvent.Kind.PUT;
            if (commonOptions.isStructured()) {
                entries.add(List.of(commonOptions.format(WatchCommand.json(event))));
            } else if (isPut) {
                entries.add(entry(event.entry(), before, ""));
            } else {
                entries.add(List.of("revision " + event.revision() + "  deleted", ""));
            }
            before = isPut ? Optional.of(event.entry()) : Optional.empty();
        }
        entries.reversed().forEach(lines -> lines.forEach(commonOptions::print));
        if (keyHistory.leftOut() > 0) {
            commonOptions.printNote(keyHistory.leftOut() + " older revisions are not shown; --limit shows more");
        }
    }

    private List<String> entry(KeyValue entry, Optional<KeyValue> before, String remark) {
        if (commonOptions.isStructured()) {
            return List.of(commonOptions.format(Json.of(entry, true)));
        }
        List<String> lines = new ArrayList<>();
        String lease = entry.lease() == 0 ? "" : "  lease " + LeaseId.show(entry.lease());
        lines.add("revision " + entry.modRevision() + "  version " + entry.version() + lease + remark);
        lines.addAll(LineDiff.between(before.map(KeyValue::value).orElse(Bytes.EMPTY), entry.value()));
        lines.add("");
        return lines;
    }
}
