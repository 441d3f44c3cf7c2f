package io.althing.cli.diagnostics;

import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.ByteSize;
import io.althing.client.limits.LimitKind;
import io.althing.client.limits.Limits;
import io.althing.client.limits.UserUsage;
import io.althing.client.limits.UserUsage.Use;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The command `limit usage`. It shows each user's resource usage, summed over all members, and the
/// limits that have delayed or rejected the user's requests.
public final class UsageCommand extends CtlCommand {
    private static final Use UNUSED = new Use(0, 0, 0, 0);

    @Override
    public Integer call() {
        List<ActivityReport> members = ActivityReport.all(commonOptions);
        Map<String, Map<LimitKind, Use>> sums = new TreeMap<>();
        members.stream()
                .flatMap(member -> member.activity().stream())
                .flatMap(activity -> activity.users().stream())
                .forEach(user -> user.limits()
                        .forEach((kind, use) -> sums.computeIfAbsent(user.user(), _ -> new EnumMap<>(LimitKind.class))
                                .merge(
                                        kind,
                                        use,
                                        kind == LimitKind.STORED_BYTES ? UsageCommand::greatest : UsageCommand::sum)));
        show(sums.entrySet().stream()
                .map(each -> new UserUsage(each.getKey(), each.getValue()))
                .sorted(Comparator.comparing((UserUsage user) -> slowedBy(user).isEmpty())
                        .thenComparingLong(user ->
                                -use(user, LimitKind.REQUESTS_PER_SECOND).used()))
                .toList());
        var silent = members.stream().filter(each -> each.activity().isEmpty()).toList();
        silent.forEach(each -> commonOptions.printNote(each.member() + " does not respond: " + each.failure()));
        return silent.isEmpty() ? 0 : CommandFailure.FAILED;
    }

    private static Use sum(Use a, Use b) {
        return new Use(a.used() + b.used(), a.max(), a.delayed() + b.delayed(), a.refused() + b.refused());
    }

    /// Combines two members' reports of stored bytes by taking the maximum. A sum would be wrong,
    /// because each member reports the total for the cluster.
    private static Use greatest(Use a, Use b) {
        return new Use(Math.max(a.used(), b.used()), a.max(), 0, Math.max(a.refused(), b.refused()));
    }

    private static Use use(UserUsage user, LimitKind kind) {
        return user.limits().getOrDefault(kind, UNUSED);
    }

    private void show(List<UserUsage> users) {
        if (users.isEmpty() && !commonOptions.isStructured()) {
            commonOptions.print("no user uses the cluster; clients have users only while authentication is on");
            return;
        }
        var listing = listing(users).fields("user");
        for (LimitKind kind : LimitKind.values()) {
            listing.column(title(kind), user -> format(kind, use(user, kind).used()));
        }
        listing.text("SLOWED BY", user -> slowedBy(user).isEmpty() ? "-" : String.join("; ", slowedBy(user)))
                .print();
    }

    private static List<String> slowedBy(UserUsage user) {
        List<String> parts = new ArrayList<>();
        user.limits().forEach((kind, use) -> {
            if (use.delayed() + use.refused() > 0) {
                parts.add(kind.label() + (use.max() == 0 ? "" : " " + format(kind, use.max())) + ": " + use.delayed()
                        + " delayed, " + use.refused() + " refused");
            }
        });
        return parts;
    }

    /// Returns the title of the column for a limit.
    public static String title(LimitKind kind) {
        return kind.name().replace("_PER_SECOND", "/S").replace("_BYTES", "");
    }

    /// Formats the value of a limit for display, with a unit if it is a size.
    public static String format(LimitKind kind, long value) {
        if (value == Limits.UNLIMITED) {
            return "unlimited";
        }
        return isSize(kind) ? ByteSize.of(value) : Long.toString(value);
    }

    /// Returns whether a limit is measured in bytes.
    public static boolean isSize(LimitKind kind) {
        return kind == LimitKind.BYTES_PER_SECOND || kind == LimitKind.STORED_BYTES;
    }
}
