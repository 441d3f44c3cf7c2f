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
import java.util.List;

/// Shows the history of a key, a znode, a Consul key or a service.
public final class LogCommand extends CtlCommand {
    private final Argument<String> key = parameter("KEY");
    private final Argument<String> kind = option("--kind", "KIND", KeyHistory.KIND_HELP);
    private final Argument<Long> limit =
            option("--limit", "N", "number of revisions, the newest first; 1000 by default", 1000L);

    @Override
    public Integer call() {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        Bytes name = commonOptions.key(key.get());
        try (Althing althing = commonOptions.connect()) {
            String found = KeyHistory.kindsOf(althing, kind.get(), name, _ -> true)
                    .findFirst()
                    .orElse("");
            if (found.isEmpty() || show(althing, found, name) == 0) {
                throw KeyHistory.notFound(althing, kind.get(), name);
            }
            if (kind.get().isEmpty() && !commonOptions.isStructured()) {
                List<String> others = KeyHistory.otherKindsOf(althing, found, name);
                if (!found.equals("key") || !others.isEmpty()) {
                    commonOptions.printNote("this is the history of the " + found
                            + (others.isEmpty()
                                    ? ""
                                    : "; the name has another one with --kind " + String.join(" or ", others)));
                }
            }
        }
        return 0;
    }

    /// Prints the history of one kind, and returns how many versions it has found.
    private long show(Althing althing, String ofKind, Bytes name) {
        long shown = 0;
        for (var pages = KeyHistory.pages(althing, ofKind, name).iterator(); pages.hasNext(); ) {
            ListVersionsResponse page = pages.next();
            for (PastVersion version : page.getVersionsList()) {
                if (++shown > limit.get()) {
                    commonOptions.printNote("older revisions are not shown; --limit shows more");
                    return shown;
                }
                show(version, version.getChange().getRevision() <= page.getCompactedRevision());
            }
        }
        return shown;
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
