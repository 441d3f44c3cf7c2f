package io.althing.cli.kv;

import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.ListChangesRequest;
import io.althing.api.v1.ListChangesResponse;
import io.althing.api.v1.PastChange;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.TreeSet;

/// Shows the recent changes of all features.
public final class ChangesCommand extends ClusterCommand {
    private final Argument<String> since =
            option("--since", "TIME", "15m (the default), 2h or 3d ago, or a date or time", "15m");
    private final Argument<String> name = option("--name", "TEXT", "changes whose name contains this text");
    private final Argument<String> team = option("--team", "NAME", "changes that concern this team");
    private final Argument<String> user = option("--by", "NAME", "changes by this user");
    private final Argument<String> kind =
            option("--kind", "KIND", "key, znode, consul-key, service, config or cluster");
    private final Argument<Integer> limit = option("--limit", "N", "the newest N changes, 100 by default", 100);

    @Override
    protected void execute(Althing althing) {
        CommandFailure.requireAtLeast(1, "--limit", limit.get());
        var request = ListChangesRequest.newBuilder()
                .setPeriodMillis(periodMillis())
                .setName(name.get())
                .setTeam(team.get())
                .setUser(user.get())
                .setKind(kind.get());
        var changes = new ArrayList<PastChange>();
        var incomplete = new TreeSet<String>();
        do {
            ListChangesResponse page =
                    althing.call(ChangesGrpc.getListMethod(), request.build()).await();
            changes.addAll(page.getChangesList());
            incomplete.addAll(page.getIncompleteKindsList());
            request.setPage(page.getNextPage());
        } while (!request.getPage().isEmpty() && changes.size() <= limit.get());
        listing(changes.stream().limit(limit.get()))
                .json(ChangesCommand::json)
                .column("TIME", each -> InstantFormat.of(Instant.ofEpochMilli(each.getAtMillis())))
                .column("KIND", PastChange::getKind)
                .escaped("NAME", each -> EscapedText.cell(KeyHistory.bytes(each.getName())))
                .column("ACTION", PastChange::getAction)
                .escaped("WHO", KeyHistory::author)
                .column("DETAIL", each -> (each.getInstance() + " " + each.getDetail()).strip())
                .printOr("nothing that you may read has changed; --since looks further back");
        if (changes.size() > limit.get()) {
            commonOptions.printNote("older changes are not shown; --limit shows more");
        }
        if (!incomplete.isEmpty()) {
            commonOptions.printNote(
                    "changes may be missing, because the history of these kinds is shorter than the period: "
                            + String.join(", ", incomplete));
        }
    }

    private long periodMillis() {
        Instant now = Instant.now();
        try {
            return Math.max(
                    1,
                    Duration.between(InstantFormat.read(since.get(), now, ZoneId.systemDefault()), now)
                            .toMillis());
        } catch (IllegalArgumentException e) {
            throw CommandFailure.misused(String.valueOf(e.getMessage()));
        }
    }

    private static Json json(PastChange change) {
        Json what = Json.of("kind", change.getKind())
                .with("name", KeyHistory.bytes(change.getName()))
                .with("action", change.getAction())
                .with("detail", change.getDetail())
                .with("revision", change.getRevision());
        return KeyHistory.withAuthor(what, change);
    }
}
