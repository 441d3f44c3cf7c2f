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
import io.althing.client.lease.LeaseState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Warns before a deletion if applications have used the thing recently. It only prints to standard
/// error, and never stops the deletion, so that scripts keep working.
public final class UseWarning {
    private static final Duration RECENT = Duration.ofHours(24);
    private static final int SHOWN_MAX = 5;

    /// Each key of a lease needs a request to all members.
    private static final int LEASE_KEYS_MAX = 10;

    private UseWarning() {}

    /// Warns about the use of one name.
    ///
    /// @param kind the kind of the name in the views, such as `topic`
    public static void print(CommonOptions options, Althing althing, String kind, String name) {
        print(options, althing, kind, Bytes.of(name), false);
    }

    /// Warns about the use of a name, or of all names with a prefix.
    public static void print(CommonOptions options, Althing althing, String kind, Bytes name, boolean isPrefix) {
        check(althing, kind, name, isPrefix).forEach(options::printNote);
    }

    /// Warns about the use of the keys that are attached to a lease.
    public static void printForLease(CommonOptions options, Althing althing, long lease) {
        try {
            List<Bytes> keys =
                    althing.leases().find(lease).await().map(LeaseState::keys).orElse(List.of());
            keys.stream()
                    .limit(LEASE_KEYS_MAX)
                    .flatMap(key -> check(althing, "key", key, false).stream())
                    .distinct()
                    .forEach(options::printNote);
            if (keys.size() > LEASE_KEYS_MAX) {
                options.printNote("warning: only " + LEASE_KEYS_MAX + " of the lease's " + keys.size()
                        + " keys were checked for recent use");
            }
        } catch (AccessDeniedException _) {
            // The revocation itself reports a missing permission.
        } catch (AlthingException e) {
            options.printNote(
                    "warning: it is not known whether the lease's keys are in use: " + CommandFailure.explain(e));
        }
    }

    /// Returns the lines of the warning, or no lines if there is no reason to warn.
    private static List<String> check(Althing althing, String kind, Bytes name, boolean isPrefix) {
        var request = ActivityUseRequest.newBuilder()
                .setKind(kind)
                .setName(ByteString.copyFrom(name.toArray()))
                .setIsPrefix(isPrefix)
                .setPeriodMillis(RECENT.toMillis())
                .setWithoutTools(true)
                .build();
        String what = "the " + kind + " " + EscapedText.cell(name) + (isPrefix ? "*" : "");
        try {
            ActivityUseResponse view =
                    althing.call(ActivityGrpc.getUseMethod(), request).await();
            return view.getUsesCount() == 0 ? describeGaps(what, view) : describeUses(what, view);
        } catch (AccessDeniedException _) {
            // The deletion itself reports the missing permission.
            return List.of();
        } catch (AlthingException e) {
            return List.of("warning: it is not known whether " + what + " is in use: " + CommandFailure.explain(e));
        }
    }

    private static List<String> describeGaps(String what, ActivityUseResponse view) {
        ActivityCoverage coverage = view.getCoverage();
        List<String> lines = new ArrayList<>();
        if (view.getIsRestricted()) {
            lines.add("warning: " + what + " may be in use; your permissions can hide the clients of other users");
        }
        ViewText.gaps(coverage).forEach(gap -> lines.add("warning: " + what + " may be in use; the check is " + gap));
        if (!coverage.getIsSinceCreation() && coverage.getNowMillis() - coverage.getSinceMillis() < RECENT.toMillis()) {
            lines.add("warning: the check for recent use covers less than 24 hours: " + ViewText.reach(coverage));
        }
        return lines;
    }

    private static List<String> describeUses(String what, ActivityUseResponse view) {
        ActivityCoverage coverage = view.getCoverage();
        boolean isCertain =
                view.getUsesList().stream().anyMatch(use -> !use.getName().getIsSummary());
        List<String> lines = new ArrayList<>();
        lines.add("warning: " + what + (isCertain ? " was" : " may have been") + " used in the last 24 hours:");
        view.getUsesList().stream()
                .limit(SHOWN_MAX)
                .forEach(use -> lines.add("  " + Json.word(use.getType()) + " " + ViewText.name(use.getName()) + ", "
                        + ViewText.last(use, coverage) + ", by " + ViewText.client(use.getClient())));
        if (view.getUsesCount() > SHOWN_MAX) {
            lines.add("  and more, which `ctl use` lists");
        }
        return lines;
    }
}
