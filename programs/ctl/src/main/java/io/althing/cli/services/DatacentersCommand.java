package io.althing.cli.services;

import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.discovery.ServiceAdmin.Datacenter;
import io.althing.client.discovery.ServiceAdmin.Datacenters;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// The command `datacenters`. It shows the other data centres whose services this cluster copies,
/// and how current each copy is.
public final class DatacentersCommand extends ClusterCommand {
    /// A copy that is older than this is shown as outdated. While the other cluster is reachable,
    /// its copy is confirmed more often than this.
    private static final Duration CONFIRMED = Duration.ofSeconds(30);

    @Override
    protected void execute(Althing althing) {
        Datacenters all = althing.serviceAdmin().datacenters().await();
        if (commonOptions.isStructured()) {
            commonOptions.print(Json.of("datacenter", all.local()).with("state", "local"));
            all.others().forEach(each -> commonOptions.print(Json.from(each).with("state", state(each))));
            return;
        }
        try (TextTable textTable =
                commonOptions.table("DATACENTER", "STATE", "AGE", "ROUND TRIP", "SERVICES", "INSTANCES")) {
            textTable.row(EscapedText.cell(all.local()), "local", "-", "-", "-", "-");
            for (Datacenter each : all.others()) {
                textTable.row(
                        EscapedText.cell(each.name()),
                        state(each),
                        each.hasCopy() ? duration(each.age()) : "-",
                        each.hasCopy() ? duration(each.roundTrip()) : "-",
                        String.valueOf(each.services()),
                        String.valueOf(each.instances()));
            }
        }
        List<Datacenter> failing =
                all.others().stream().filter(each -> !each.problem().isEmpty()).toList();
        if (!failing.isEmpty()) {
            commonOptions.print("");
            failing.forEach(each ->
                    commonOptions.print(EscapedText.cell(each.name()) + ": " + EscapedText.line(each.problem())));
        }
    }

    private static String state(Datacenter datacenter) {
        if (!datacenter.hasCopy()) {
            return "unknown";
        }
        return datacenter.age().compareTo(CONFIRMED) > 0 ? "outdated" : "current";
    }

    /// Returns a text such as `3 s` or `12.4 ms`.
    static String duration(Duration duration) {
        if (duration.compareTo(Duration.ofSeconds(1)) < 0) {
            return String.format(Locale.ROOT, "%.1f ms", duration.toNanos() / 1e6);
        }
        long seconds = duration.toSeconds();
        return seconds < 120 ? seconds + " s" : seconds / 60 + " min";
    }
}
