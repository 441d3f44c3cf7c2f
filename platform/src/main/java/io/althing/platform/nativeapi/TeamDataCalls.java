package io.althing.platform.nativeapi;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Plural;
import io.althing.api.v1.ReadTeamDataRequest;
import io.althing.api.v1.TeamDataPage;
import io.althing.api.v1.TeamDataWritten;
import io.althing.api.v1.WriteTeamDataRequest;
import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.feature.Features;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.platform.read.OwnState;
import io.althing.platform.team.TeamPart;
import io.althing.platform.team.TeamTables;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyOperation;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Implements the calls of `althing.v1.Teams` that read and rewrite a team's rows.
final class TeamDataCalls {

    @Limit(
            of = "rows in one step of the restore of a team",
            per = Limit.Per.REQUEST,
            beyond = "further rows follow in the next step")
    private static final int STEP_ROWS_MAX = 500;

    private final Member member;
    private final TeamDeclarations declarations;
    private final List<TeamTables> machines = Features.teamTables();

    TeamDataCalls(Member member, TeamDeclarations declarations) {
        this.member = member;
        this.declarations = declarations;
    }

    /// Reads one page. This waits for the disk.
    TeamDataPage read(ReadTeamDataRequest request) {
        Team team = Team.checked(request.getName());
        // The client may get each page from another member, so all versions must number the parts alike.
        int level = member.store().membership().featureLevel();
        List<TeamPart> parts = declarations.parts(team, level).stream()
                .filter(part -> part.existsAt(level))
                .toList();
        int number = request.getPartNumber();
        if (number < 0 || number >= parts.size()) {
            throw new IllegalArgumentException("part_number must be from 0 to " + (parts.size() - 1));
        }
        TeamPart part = parts.get(number);
        TeamPart.RowPage rows =
                OwnState.read(() -> part.read(member.store(), team, ByteStrings.toBytes(request.getFrom())));
        var page = TeamDataPage.newBuilder()
                .setPart(part.name())
                .setParts(parts.size())
                .setRevision(member.store().revision());
        if (rows.next() instanceof Bytes next) {
            page.setNext(ByteString.copyFrom(next.array()));
        }
        for (TeamPart.StoredRow row : rows.rows()) {
            var message =
                    page.addRowsBuilder().setKey(ByteString.copyFrom(row.key().array()));
            if (row.value() instanceof Bytes value) {
                message.setValue(ByteString.copyFrom(value.array()));
            }
        }
        return page.build();
    }

    CompletableFuture<TeamDataWritten> write(Caller caller, WriteTeamDataRequest request) {
        Team team = Team.checked(request.getName());
        if (!member.store().auth().teams().isFrozen(team)) {
            throw RequestErrors.of(TeamTables.notFrozen(team));
        }
        List<TeamPart.StoredRow> rows = request.getRowsList().stream()
                .limit(STEP_ROWS_MAX)
                .map(row -> new TeamPart.StoredRow(
                        ByteStrings.toBytes(row.getKey()), row.hasValue() ? ByteStrings.toBytes(row.getValue()) : null))
                .toList();
        boolean isOfKeys = request.getPart().equals(TeamPart.KEYS);
        Command command = isOfKeys ? ofKeys(team, rows) : ofTable(team, request, rows);
        if (caller.user() != null) {
            command = Command.Authenticated.forTeam(caller, team, command);
        }
        if (caller.origin() instanceof RequestOrigin origin) {
            String type = request.getIsErasure() ? "team.delete-data" : "team.restore";
            command = new Command.Audited(
                    origin,
                    new AuditAction(type, team.name(), Plural.of(rows.size(), "row") + " of " + request.getPart()),
                    command);
        }
        if (!isOfKeys) {
            return ModuleRequests.send(member, command).thenApply(response -> {
                var result = (TeamTables.Rewritten) response;
                return TeamDataWritten.newBuilder()
                        .setDone(result.done())
                        .setChanged(result.changed())
                        .putAllLeft(result.left())
                        .build();
            });
        }
        var written = new CompletableFuture<Outcome<CommandResult>>();
        member.write(command, written::complete);
        return written.thenApply(outcome -> switch (outcome) {
            case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
            case Outcome.Answered<CommandResult>(CommandResult.Failed(var _, var failure)) ->
                throw RequestErrors.of(failure);
            case Outcome.Answered<CommandResult>(CommandResult.Transaction _) ->
                TeamDataWritten.newBuilder()
                        .setDone(rows.size())
                        .setChanged(rows.size())
                        .build();
            case Outcome.Answered<CommandResult>(var other) ->
                throw new IllegalStateException("not the result of a transaction: " + other);
        });
    }

    private Command ofKeys(Team team, List<TeamPart.StoredRow> rows) {
        // An export from a lower level can have keys that the team no longer owns. Root may still restore them.
        List<TeamPart> parts = declarations.parts(team, FeatureLevel.SECOND);
        List<KeyOperation> operations = new ArrayList<>();
        var seen = new TreeSet<Bytes>();
        for (TeamPart.StoredRow row : rows) {
            if (parts.stream()
                            .noneMatch(part -> part instanceof TeamPart.OfKeys(var range) && range.contains(row.key()))
                    || !seen.add(row.key())) {
                throw new IllegalArgumentException("the key " + row.key() + " is not the team's, or occurs twice");
            }
            operations.add(
                    row.value() instanceof Bytes value
                            ? new Command.Put(row.key(), value, 0, false, false, false)
                            : new Command.DeleteRange(KeyRange.single(row.key()), false));
        }
        return new Command.Transaction(List.of(), operations, List.of());
    }

    private Command ofTable(Team team, WriteTeamDataRequest request, List<TeamPart.StoredRow> rows) {
        for (TeamTables machine : machines) {
            if (machine.command(team, request.getPart(), request.getIsErasure(), rows) instanceof Command command) {
                return command;
            }
        }
        throw new IllegalArgumentException("no installed feature has the table " + request.getPart());
    }
}
