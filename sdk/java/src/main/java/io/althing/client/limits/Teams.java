package io.althing.client.limits;

import com.google.protobuf.ByteString;
import io.althing.api.mapping.Mapping;
import io.althing.api.v1.ListTeamsRequest;
import io.althing.api.v1.ReadTeamDataRequest;
import io.althing.api.v1.TeamChange;
import io.althing.api.v1.TeamDetails;
import io.althing.api.v1.TeamName;
import io.althing.api.v1.TeamSummary;
import io.althing.api.v1.TeamsGrpc;
import io.althing.api.v1.WriteTeamDataRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.RetryMode;
import io.althing.client.rpc.Rpc;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Adds, shows and deletes teams. A team has its own names in every feature, and the ordinary roles
/// `TEAM:admin`, `TEAM:writer` and `TEAM:reader`. Manage its users with
/// [io.althing.client.admin.Access], and its limits with [Limits#setForTeam]. See
/// docs/operate/teams.md.
public final class Teams {
    private static final Mapping<TeamSummary, Summary> SUMMARY = Mapping.of(TeamSummary.class, Summary.class);
    private static final Mapping<TeamDetails, Details> DETAILS = Mapping.of(TeamDetails.class, Details.class)
            .compute("usage", team -> UserUsage.byKind(team.getUsageList()));

    /// One team in a list.
    ///
    /// @param ownRoles the roles that the logged-in user has in this team
    /// @param users the number of the team's users
    public record Summary(String name, List<String> ownRoles, int users, long storedBytes) {}

    /// A user of a team, with its roles in that team.
    public record User(String name, List<String> roles) {}

    /// The names of a team in one feature or protocol.
    ///
    /// @param usage says for people what the names are, and how a client is configured
    /// @param keys the keys for which the team has permissions; a `*` at the end marks a prefix
    public record Area(String name, boolean isProtocol, String usage, List<String> keys) {}

    /// The description of a team.
    ///
    /// @param usage the team's limits and usage. All but the stored bytes are measured at the
    ///     member that responded
    /// @param isOutdated whether [#update] would grant the team further permissions
    /// @param isFrozen whether only root can write the team's data, as during a restore
    public record Details(
            String name,
            List<User> users,
            Map<LimitKind, UserUsage.Use> usage,
            List<Area> areas,
            boolean isOutdated,
            boolean isFrozen) {}

    /// A row of a team in its stored form.
    ///
    /// @param value null in a page if the row belongs to a session or to unfinished work; null in a
    ///     write to delete the row
    public record DataRow(ByteString key, @Nullable ByteString value) {}

    /// Some rows of one *part* of a team's data, which is a table or a range of keys.
    ///
    /// @param parts the number of parts
    /// @param next where the next page of this part begins; empty after the last page
    public record DataPage(String part, int parts, List<DataRow> rows, ByteString next, long revision) {}

    /// The result of [#writeData].
    ///
    /// @param done how many of the first rows were dealt with; the others must be sent again
    /// @param left the number of rows that were left as they are, for each reason
    public record DataWritten(int done, int changed, Map<String, Integer> left) {}

    private final Rpc rpc;

    public Teams(Rpc rpc) {
        this.rpc = rpc;
    }

    /// Creates a team; completes with the store's revision. Only root may call this.
    ///
    /// @param name 2 to 24 lower-case letters and digits, beginning with a letter
    public Answer<Long> add(String name) {
        return rpc.write(TeamsGrpc.getAddMethod(), request(name), TeamChange::getRevision);
    }

    /// Gives a team what it lacks of a new team, for example its names in a newly installed
    /// feature. Only root may call this.
    public Answer<Long> update(String name) {
        return rpc.write(TeamsGrpc.getUpdateMethod(), request(name), TeamChange::getRevision);
    }

    /// Deletes a team's roles, and the users who have no other roles. The team's data stays. Only
    /// root may call this.
    public Answer<Long> delete(String name) {
        return rpc.write(TeamsGrpc.getDeleteMethod(), request(name), TeamChange::getRevision);
    }

    /// Returns the teams of the logged-in user, sorted by name. Root gets all teams.
    public Answer<List<Summary>> list() {
        return rpc.read(
                TeamsGrpc.getListMethod(),
                ListTeamsRequest.getDefaultInstance(),
                wire -> SUMMARY.applyAll(wire.getTeamsList()));
    }

    /// Describes a team. Only its members and root may call this.
    public Answer<Details> get(String name) {
        return rpc.read(TeamsGrpc.getGetMethod(), request(name), DETAILS);
    }

    /// Reads a page of a team's rows, as `ctl team export` does. Only root may call this.
    ///
    /// @param from empty for the first page of the part, and then [DataPage#next]
    public Answer<DataPage> readData(String name, int partNumber, ByteString from) {
        var request = ReadTeamDataRequest.newBuilder()
                .setName(name)
                .setPartNumber(partNumber)
                .setFrom(from);
        return rpc.read(
                TeamsGrpc.getReadDataMethod(),
                request.build(),
                wire -> new DataPage(
                        wire.getPart(),
                        wire.getParts(),
                        wire.getRowsList().stream()
                                .map(row -> new DataRow(row.getKey(), row.hasValue() ? row.getValue() : null))
                                .toList(),
                        wire.getNext(),
                        wire.getRevision()));
    }

    /// Restores or deletes rows of a frozen team, as `ctl team restore` does. Only root may call
    /// this. A repetition does no harm, so the call is retried like a read.
    ///
    /// @param isErasure whether all of the team's data is being deleted
    public Answer<DataWritten> writeData(String name, String part, List<DataRow> rows, boolean isErasure) {
        var request =
                WriteTeamDataRequest.newBuilder().setName(name).setPart(part).setIsErasure(isErasure);
        for (DataRow row : rows) {
            var message = request.addRowsBuilder().setKey(row.key());
            ByteString value = row.value();
            if (value != null) {
                message.setValue(value);
            }
        }
        return rpc.call(
                TeamsGrpc.getWriteDataMethod(),
                request.build(),
                RetryMode.READ,
                wire -> new DataWritten(wire.getDone(), wire.getChanged(), wire.getLeftMap()));
    }

    private static TeamName request(String name) {
        return TeamName.newBuilder().setName(name).build();
    }
}
