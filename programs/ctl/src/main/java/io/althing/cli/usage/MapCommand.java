package io.althing.cli.usage;

import io.althing.api.v1.ActivityCoverage;
import io.althing.api.v1.ActivityGrpc;
import io.althing.api.v1.ActivityMapRequest;
import io.althing.api.v1.ActivityMapResponse;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.MappedApplication;
import io.althing.api.v1.NameUse;
import io.althing.cli.command.Argument;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import java.util.List;
import java.util.function.Function;

/// Shows the applications, and the names that each of them uses.
public final class MapCommand extends CtlCommand {
    private final Argument<String> application = optionalParameter("APPLICATION", "all applications by default", "");
    private final Argument<String> team = option("--team", "NAME", "only the clients of this team");
    private final Argument<String> since =
            option("--since", "TIME", "15m, 24h (the default) or 3d ago, or a date or time", "24h");

    @Override
    public Integer call() {
        var request = ActivityMapRequest.newBuilder()
                .setApplication(application.get())
                .setTeam(team.get())
                .setPeriodMillis(ViewText.periodMillis(since.get()));
        ActivityMapResponse map;
        try (Althing althing = commonOptions.connect(AlthingOptions::lazily)) {
            map = althing.call(ActivityGrpc.getMapMethod(), request.build()).await();
        }
        ActivityCoverage coverage = map.getCoverage();
        if (commonOptions.isStructured()) {
            commonOptions.print(Json.of(
                            "applications",
                            map.getApplicationsList().stream()
                                    .map(MapCommand::json)
                                    .toList())
                    .with("coverage", ViewText.json(coverage)));
            return ViewText.finish(commonOptions, coverage);
        }
        map.getApplicationsList().forEach(each -> print(each, coverage));
        if (map.getApplicationsCount() == 0) {
            String none = application.get().isEmpty()
                    ? "no application"
                    : "no application named " + EscapedText.line(application.get());
            commonOptions.print(none + (coverage.getIsComplete() ? " was active" : " is known"));
        }
        ViewText.explainSummaries(
                commonOptions,
                map.getApplicationsList().stream()
                        .flatMap(each -> each.getUsesList().stream())
                        .map(NameUse::getName));
        commonOptions.printNote(ViewText.reach(coverage));
        if (coverage.getIsTruncated()) {
            commonOptions.printNote("incomplete: the map is too large; name an application, or use --team or --since");
        }
        return ViewText.finish(commonOptions, coverage);
    }

    private void print(MappedApplication mapped, ActivityCoverage coverage) {
        String title = switch (mapped.getSource()) {
            case USER -> "unnamed clients of the user " + mapped.getName();
            case ADDRESS -> "unnamed clients at " + (mapped.getName().isEmpty() ? "a Unix socket" : mapped.getName());
            case APPLICATION, UNSPECIFIED, UNRECOGNIZED -> mapped.getName();
        };
        commonOptions.print(EscapedText.line(title + (mapped.getTeam().isEmpty() ? "" : ", team " + mapped.getTeam())
                + " (" + distinct(mapped, ClientIdentity::getProtocol) + "; from "
                + distinct(mapped, ClientIdentity::getAddress) + ")"));
        listing(mapped.getUsesList())
                .column("KIND", use -> use.getName().getKind())
                .escaped("NAME", use -> ViewText.masked(use.getName()))
                .column("USE", NameUse::getType)
                .column("LAST", use -> ViewText.last(use, coverage))
                .column("REQUESTS", NameUse::getRequests)
                .print();
        commonOptions.print("");
    }

    private static String distinct(MappedApplication mapped, Function<ClientIdentity, String> field) {
        List<String> all =
                mapped.getClientsList().stream().map(field).distinct().sorted().toList();
        int shown = Math.min(all.size(), 6);
        return String.join(", ", all.subList(0, shown))
                + (all.size() > shown ? " and " + (all.size() - shown) + " more" : "");
    }

    private static Json json(MappedApplication mapped) {
        return Json.of("name", mapped.getName())
                .with("source", mapped.getSource())
                .with("team", mapped.getTeam())
                .with(
                        "clients",
                        mapped.getClientsList().stream().map(ViewText::json).toList())
                .with("uses", mapped.getUsesList().stream().map(ViewText::json).toList());
    }
}
