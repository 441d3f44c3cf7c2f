package io.althing.cli.usage;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivitySpaceRequest;
import io.althing.api.v1.KindSpace;
import io.althing.api.v1.PrefixSpace;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.util.List;

/// Shows the bytes of each kind of key by prefix.
public final class SpaceCommand extends ClusterCommand {
    private final Argument<String> prefix =
            optionalParameter("PREFIX", "divide the names that begin with it; all names by default", "");
    private final Argument<String> kind = option("--kind", "KIND", "only key, znode, consul-key or redis-key");
    private final Argument<Integer> limit =
            option("--limit", "N", "prefixes of each kind, 1 to 500; 20 by default", 20);

    private record SpaceRow(KindSpace kind, PrefixSpace prefix) {}

    @Override
    protected void execute(Althing althing) {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        var request = ActivitySpaceRequest.newBuilder()
                .setKind(kind.get())
                .setPrefix(ByteString.copyFrom(commonOptions.bytes(prefix.get()).toArray()))
                .setLimit(limit.get());
        List<KindSpace> kinds = althing.call(ActivityGrpc.getSpaceMethod(), request.build())
                .await()
                .getKindsList();
        if (commonOptions.isStructured()) {
            kinds.forEach(each -> commonOptions.print(json(each)));
            return;
        }
        listing(kinds.stream().flatMap(each -> each.getPrefixesList().stream().map(row -> new SpaceRow(each, row))))
                .column("KIND", row -> row.kind.getKind())
                .escaped("PREFIX", row -> EscapedText.cell(name(row.prefix)) + (row.prefix.getIsPrefix() ? "*" : ""))
                .column("BYTES", row -> about(row.kind) + ByteSize.of(row.prefix.getBytes()))
                .column(
                        "SHARE",
                        row -> Math.round(100.0 * row.prefix.getBytes() / Math.max(row.kind.getBytes(), 1)) + " %")
                .column("NAMES", row -> about(row.kind) + row.prefix.getCount())
                .printOr((kinds.stream().anyMatch(KindSpace::getIsSampled)
                                ? "the sample has no keys"
                                : "no keys were found")
                        + (prefix.get().isEmpty() ? "" : " with this prefix"));
        if (kind.get().isEmpty() && prefix.get().isEmpty()) {
            commonOptions.printNote("these are only keys, without configuration, messages and other data");
        }
        for (KindSpace each : kinds) {
            if (each.getIsTruncated()) {
                commonOptions.printNote(each.getKind() + ": only the largest prefixes are shown, of " + about(each)
                        + ByteSize.of(each.getBytes()) + " in all");
            }
            if (each.getIsSampled()) {
                commonOptions.printNote(each.getKind() + ": estimated from a sample, because there are too many rows");
            }
        }
    }

    private static String about(KindSpace kind) {
        return kind.getIsSampled() ? "~" : "";
    }

    private static Bytes name(PrefixSpace prefix) {
        return Bytes.of(prefix.getName().toByteArray());
    }

    private static Json json(KindSpace kind) {
        var prefixes = kind.getPrefixesList().stream()
                .map(each -> Json.of("name", name(each))
                        .with("prefix", each.getIsPrefix())
                        .with("bytes", each.getBytes())
                        .with("count", each.getCount()));
        return Json.of("kind", kind.getKind())
                .with("bytes", kind.getBytes())
                .with("count", kind.getCount())
                .with("sampled", kind.getIsSampled())
                .with("truncated", kind.getIsTruncated())
                .with("prefixes", prefixes.toList());
    }
}
