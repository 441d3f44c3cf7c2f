package io.althing.cli.diagnostics;

import com.google.gson.JsonObject;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.terminal.ByteSize;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.Terminal;
import io.althing.cli.terminal.TextTable;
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
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/// The command `limit usage`. It shows each user's resource usage, summed over all members, and the
/// limits that have delayed or rejected the user's requests.
public final class UsageCommand implements Callable<Integer>, HasArguments {
    private static final Use UNUSED = new Use(0, 0, 0, 0);

    private final CommonOptions commonOptions;

    public UsageCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
        arguments.name(
                "usage",
                "Show what each user has used at all members in the last 10 to 20 seconds, and which limits slow it.");
    }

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
        if (commonOptions.isStructured()) {
            users.forEach(user -> commonOptions.print(json(user)));
        } else if (users.isEmpty()) {
            commonOptions.print("no user uses the cluster; clients have users only while authentication is on");
        } else {
            try (TextTable table = commonOptions.table(
                    "USER", "REQUESTS/S", "BYTES/S", "STORED", "CONNECTIONS", "WATCHES", "SLOWED BY")) {
                for (UserUsage user : users) {
                    List<String> cells = new ArrayList<>(List.of(EscapedText.cell(user.user())));
                    Stream.of(LimitKind.values())
                            .forEach(kind ->
                                    cells.add(format(kind, use(user, kind).used())));
                    cells.add(slowedBy(user).isEmpty() ? "-" : String.join("; ", slowedBy(user)));
                    table.row(cells.toArray(String[]::new));
                }
            }
        }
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

    private static JsonObject json(UserUsage user) {
        JsonObject out = Json.object("user", user.user());
        user.limits()
                .forEach((kind, use) -> out.add(
                        kind.label(),
                        Json.object(
                                "used",
                                use.used(),
                                "max",
                                use.max(),
                                "delayed",
                                use.delayed(),
                                "refused",
                                use.refused())));
        return out;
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
