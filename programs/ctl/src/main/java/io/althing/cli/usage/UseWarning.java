package io.althing.cli.usage;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActivityUseResponse;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import java.time.Duration;

/// Warns before a deletion if applications have used the thing recently. It only prints to standard
/// error, and never stops the deletion, so that scripts keep working.
public final class UseWarning {
    private static final Duration RECENT = Duration.ofHours(24);
    private static final int SHOWN_MAX = 5;

    private UseWarning() {}

    /// Warns about the use of one name.
    ///
    /// @param kind the kind of the name in the views, such as `topic`
    public static void print(CommonOptions options, Althing althing, String kind, String name) {
        print(options, althing, kind, Bytes.of(name), false);
    }

    /// Warns about the use of a name, or of all names with a prefix.
    public static void print(CommonOptions options, Althing althing, String kind, Bytes name, boolean isPrefix) {
        var request = ActivityUseRequest.newBuilder()
                .setKind(kind)
                .setName(ByteString.copyFrom(name.toArray()))
                .setIsPrefix(isPrefix)
                .setPeriodMillis(RECENT.toMillis())
                .setWithoutTools(true)
                .build();
        String what = "the " + kind + " " + EscapedText.cell(name) + (isPrefix ? "*" : "");
        try {
            print(
                    options,
                    what,
                    althing.call(ActivityGrpc.getUseMethod(), request).await());
        } catch (AccessDeniedException _) {
            // The deletion itself reports the missing permission.
        } catch (AlthingException e) {
            options.printNote("warning: it is not known whether " + what + " is in use: " + CommandFailure.explain(e));
        }
    }

    private static void print(CommonOptions options, String what, ActivityUseResponse view) {
        ActivityCoverage coverage = view.getCoverage();
        if (view.getUsesCount() == 0) {
            ViewText.gaps(coverage)
                    .forEach(gap -> options.printNote("warning: " + what + " may be in use; the check is " + gap));
            return;
        }
        boolean isCertain =
                view.getUsesList().stream().anyMatch(use -> !use.getName().getIsSummary());
        options.printNote("warning: " + what + (isCertain ? " was" : " may have been") + " used in the last 24 hours:");
        view.getUsesList().stream()
                .limit(SHOWN_MAX)
                .forEach(use -> options.printNote("  " + Json.word(use.getType()) + " " + ViewText.name(use.getName())
                        + ", " + ViewText.last(use, coverage) + ", by " + ViewText.client(use.getClient())));
        if (view.getUsesCount() > SHOWN_MAX) {
            options.printNote("  and more, which `ctl use` lists");
        }
    }
}
