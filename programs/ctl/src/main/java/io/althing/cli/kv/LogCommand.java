package io.althing.cli.kv;

import io.althing.api.v1.ListVersionsResponse;
import io.althing.api.v1.PastChange;
import io.althing.api.v1.PastVersion;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.LineDiff;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.time.Instant;

/// Shows the history of a key, a znode, a Consul key or a service.
public final class LogCommand extends CtlCommand {
    private final Argument<String> key = parameter("KEY");
    private final Argument<String> kind = option("--kind", "KIND", KeyHistory.KIND_HELP, "key");
    private final Argument<Long> limit =
            option("--limit", "N", "number of revisions, the newest first; 1000 by default", 1000L);

    @Override
    public Integer call() {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        Bytes name = commonOptions.key(key.get());
        long shown = 0;
        try (Althing althing = commonOptions.connect()) {
            for (var pages = KeyHistory.pages(althing, kind.get(), name).iterator(); pages.hasNext(); ) {
                ListVersionsResponse page = pages.next();
                for (PastVersion version : page.getVersionsList()) {
                    if (++shown > limit.get()) {
                        commonOptions.printNote("older revisions are not shown; --limit shows more");
                        return 0;
                    }
                    show(version, version.getChange().getRevision() <= page.getCompactedRevision());
                }
            }
        }
        if (shown == 0) {
            throw CommandFailure.failed("there is no " + kind + " '" + EscapedText.escaped(name)
                    + "', and the cluster has no history of it; "
                    + (kind.get().equals("key")
                            ? "`althing ctl ls` shows what there is"
                            : "`althing ctl changes` shows what has changed"));
        }
        return 0;
    }

    private void show(PastVersion version, boolean isCompacted) {
        PastChange change = version.getChange();
        boolean isDelete = change.getAction().equals("deleted");
        if (commonOptions.isStructured()) {
            commonOptions.print(KeyHistory.withAuthor(json(version, isDelete, isCompacted), change));
            return;
        }
        commonOptions.print(
                "revision " + change.getRevision() + (isDelete ? "  deleted" : "  version " + version.getVersion())
                        + (change.getInstance().isEmpty() ? "" : "  instance " + EscapedText.line(change.getInstance()))
                        + (version.getLease() == 0 ? "" : "  lease " + LeaseId.show(version.getLease()))
                        + (isCompacted ? " (before compaction)" : ""));
        if (change.getAtMillis() != 0) {
            commonOptions.print(
                    InstantFormat.of(Instant.ofEpochMilli(change.getAtMillis())) + "  " + KeyHistory.author(change));
        }
        if (version.hasValue()) {
            LineDiff.between(KeyHistory.bytes(version.getPreviousValue()), KeyHistory.bytes(version.getValue()))
                    .forEach(commonOptions::print);
        }
        commonOptions.print("");
    }

    private static Json json(PastVersion version, boolean isDelete, boolean isCompacted) {
        String event = isDelete ? "delete" : "put";
        return Json.of("event", isCompacted ? null : event)
                .with("key", KeyHistory.bytes(version.getChange().getName()))
                .with("value", version.hasValue() ? KeyHistory.bytes(version.getValue()) : null)
                .with("createRevision", isDelete ? null : version.getCreateRevision())
                .with("modRevision", version.getChange().getRevision())
                .with("version", isDelete ? null : version.getVersion())
                .with("lease", version.getLease() == 0 ? null : Long.toHexString(version.getLease()));
    }
}
