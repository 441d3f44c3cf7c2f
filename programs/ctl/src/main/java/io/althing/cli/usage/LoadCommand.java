package io.althing.cli.usage;

import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityLoadRequest;
import io.althing.api.v1.ActivityLoadResponse;
import io.althing.api.v1.ClientErrors;
import io.althing.api.v1.ClientLoad;
import io.althing.api.v1.NameLoad;
import io.althing.api.v1.SlowClientRequest;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.Listing;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/// Shows the hottest names, the busiest clients, slow requests and errors of the whole cluster.
public final class LoadCommand extends CtlCommand {
    private final Argument<Integer> limit = option("--limit", "N", "entries of each list, 1 to 200; 10 by default", 10);
    private final Argument<String> team = option("--team", "NAME", "only the clients of this team");
    private final Argument<String> protocol = option("--protocol", "NAME", "only the clients of this protocol");

    @Override
    public Integer call() {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        var request = ActivityLoadRequest.newBuilder()
                .setLimit(limit.get())
                .setTeam(team.get())
                .setProtocol(protocol.get());
        ActivityLoadResponse load;
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
            load = althing.call(ActivityGrpc.getLoadMethod(), request.build()).await();
        }
        if (commonOptions.isStructured()) {
            commonOptions.print(json(load));
        } else {
            printRates(load);
            printProblems(load);
            ViewText.explainSummaries(
                    commonOptions, load.getNamesList().stream().map(NameLoad::getName));
            commonOptions.printNote("totals and errors: " + ViewText.reach(load.getCoverage()));
            if (load.getCoverage().getIsTruncated()) {
                commonOptions.printNote("a list has more entries; --limit shows up to 200");
            }
        }
        return ViewText.finish(commonOptions, load.getCoverage());
    }

    private <T> void section(String title, List<T> rows, UnaryOperator<Listing<T>> columns) {
        commonOptions.print(title + (rows.isEmpty() ? ": none" : ":"));
        if (!rows.isEmpty()) {
            columns.apply(listing(rows)).print();
        }
        commonOptions.print("");
    }

    private void printRates(ActivityLoadResponse load) {
        String period = " of the last " + load.getPeriodMillis() / 1_000 + " s";
        section(
                "Hottest names" + period,
                load.getNamesList(),
                rows -> rows.column("PER SECOND", row -> ViewText.rate(row.getPerSecond()))
                        .column("KIND", row -> row.getName().getKind())
                        .escaped("NAME", row -> ViewText.masked(row.getName()))
                        .column("READS", NameLoad::getReads)
                        .column("WRITES", NameLoad::getWrites)
                        .escaped("BUSIEST CLIENT", row -> ViewText.client(row.getBusiest())));
        section(
                "Busiest clients" + period,
                load.getClientsList(),
                rows -> rows.json(row -> ViewText.json(row.getClient()))
                        .column("PER SECOND", row -> ViewText.rate(row.getPerSecond()))
                        .fields("application", "user", "address", "protocol")
                        .column("REQUESTS", ClientLoad::getRequests)
                        .column("ERRORS", ClientLoad::getErrors)
                        .fields("library"));
    }

    private void printProblems(ActivityLoadResponse load) {
        ActivityCoverage coverage = load.getCoverage();
        section(
                "Requests that took " + load.getSlowMillis() + " ms or longer",
                load.getSlowList(),
                rows -> rows.column("WHEN", row -> ViewText.ago(row.getAtMillis(), coverage))
                        .column("TOOK", row -> String.format(Locale.ROOT, "%.1f ms", row.getTookMicros() / 1e3))
                        .column("MEMBER", SlowClientRequest::getMember)
                        .column("OPERATION", SlowClientRequest::getOperation)
                        .escaped("NAME", row -> ViewText.kindAndName(row.getName()))
                        .column("ERROR", SlowClientRequest::getError)
                        .escaped("CLIENT", row -> ViewText.client(row.getClient())));
        section(
                "Errors",
                load.getErrorsList(),
                rows -> rows.column("LAST", row -> ViewText.ago(row.getLastMillis(), coverage))
                        .column("COUNT", ClientErrors::getCount)
                        .column("ERROR", ClientErrors::getError)
                        .column("OPERATION", ClientErrors::getOperation)
                        .escaped("LAST NAME", row -> ViewText.kindAndName(row.getName()))
                        .escaped("CLIENT", row -> ViewText.client(row.getClient())));
    }

    private static Json json(ActivityLoadResponse load) {
        var names = load.getNamesList().stream()
                .map(row -> ViewText.json(row.getName())
                        .with("protocol", row.getProtocol())
                        .with("perSecond", row.getPerSecond())
                        .with("reads", row.getReads())
                        .with("writes", row.getWrites())
                        .with("busiest", ViewText.json(row.getBusiest())));
        var clients = load.getClientsList().stream()
                .map(row -> ViewText.json(row.getClient())
                        .with("perSecond", row.getPerSecond())
                        .with("requests", row.getRequests())
                        .with("errors", row.getErrors())
                        .with("last", Instant.ofEpochMilli(row.getLastMillis())));
        var slow = load.getSlowList().stream()
                .map(row -> ViewText.json(row.getName())
                        .with("at", Instant.ofEpochMilli(row.getAtMillis()))
                        .with("member", row.getMember())
                        .with("operation", row.getOperation())
                        .with("tookMicros", row.getTookMicros())
                        .with("error", row.getError())
                        .with("client", ViewText.json(row.getClient())));
        var errors = load.getErrorsList().stream()
                .map(row -> ViewText.json(row.getName())
                        .with("last", Instant.ofEpochMilli(row.getLastMillis()))
                        .with("count", row.getCount())
                        .with("operation", row.getOperation())
                        .with("error", row.getError())
                        .with("client", ViewText.json(row.getClient())));
        return Json.of("periodMillis", load.getPeriodMillis())
                .with("names", names.toList())
                .with("clients", clients.toList())
                .with("slowMillis", load.getSlowMillis())
                .with("slow", slow.toList())
                .with("errors", errors.toList())
                .with("coverage", ViewText.json(load.getCoverage()));
    }
}
