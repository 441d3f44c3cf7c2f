package io.althing.platform.history;

import com.google.protobuf.ByteString;
import io.althing.api.v1.PastChange;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource.Scope;
import io.althing.platform.state.PageTokens;
import io.althing.platform.team.TeamNames;
import io.althing.store.AuditLogReader;
import io.althing.store.auth.Team;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.AuditRecord;
import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.query.ChangeScan;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Filters the stored changes and the records of the audit log by what the caller of one request
/// may read. It converts the visible ones into the `PastChange` messages of the native API.
final class ChangeViewer {
    /// The kind of the records of the audit log.
    static final String CLUSTER = "cluster";

    /// These records are no changes, or their changes are listed as releases.
    private static final Set<String> UNLISTED =
            Set.of("user.sign-in", "config.release", "config.rollback", "config.remove");

    final Scope scope;
    private final List<TeamNames> teamNames;
    private final String selectedTeam;
    private final List<Team> ownTeams;
    private final boolean isAuditor;

    /// When each of the caller's teams took the name of a deleted team, or 0. The history of the
    /// deleted team is hidden.
    private final Map<String, Long> addedMillis = new TreeMap<>();

    /// @param selectedTeam the only team whose changes are wanted; empty for all
    ChangeViewer(Scope scope, List<TeamNames> teamNames, String selectedTeam) {
        this.scope = scope;
        this.teamNames = teamNames;
        this.selectedTeam = selectedTeam;
        this.ownTeams = scope.store()
                .auth()
                .teams()
                .ofUser(Objects.requireNonNullElse(scope.caller().user(), ""));
        this.isAuditor = scope.may(ReadPermission.of(AuditLogReader.PERMISSION_RANGE));
        if (!ownTeams.isEmpty() && !scope.may(ReadPermission.ROOT)) {
            ownTeams.forEach(team -> addedMillis.put(
                    team.name(),
                    scope.store().auditLog().startOfTeam(team.name()).atMillis()));
        }
    }

    /// Returns the message for a stored change, or null if the change is not shown.
    @Nullable
    PastChange show(ChangeSource source, ChangeScan.Change change, @Nullable ChangeAuthor author) {
        boolean isDelete = change.isDelete();
        boolean isNew = change.createRevision() == change.revision();
        boolean isRelease = !(source instanceof ChangeSource.Versioned);
        if (isRelease && !isNew || isDelete && change.isCompacted()) {
            return null;
        }
        var subject = source.describe(scope, change.key(), isDelete ? change.previousRevision() : change.revision());
        if (subject == null || !isOfShownTeam(subject.permissionKey(), author == null ? 0 : author.atMillis())) {
            return null;
        }
        String action = isRelease ? "released" : isNew ? "created" : "changed";
        var message = PastChange.newBuilder()
                .setKind(source.kind())
                .setName(ByteStrings.toByteString(subject.name()))
                .setInstance(subject.instance())
                .setAction(isDelete ? "deleted" : action)
                .setDetail(isDelete ? "" : subject.detail())
                .setRevision(change.revision());
        if (author != null) {
            message.setAtMillis(author.atMillis())
                    .setUser(author.user())
                    .setProtocol(author.protocol())
                    .setCause(PastChange.Cause.valueOf(author.cause().name()));
        }
        return message.build();
    }

    private boolean isOfShownTeam(Bytes permissionKey, long atMillis) {
        Predicate<String> isOwner =
                team -> teamNames.stream().anyMatch(names -> names.owns(new Team(team), permissionKey));
        return (selectedTeam.isEmpty() || isOwner.test(selectedTeam))
                && addedMillis.entrySet().stream()
                        .noneMatch(each -> atMillis < each.getValue() && isOwner.test(each.getKey()));
    }

    /// Returns the message for a record of the audit log, or null if the record is not shown. Every
    /// user may know who leads.
    @Nullable
    PastChange show(AuditRecord record) {
        AuditAction action = record.action();
        long atMillis = record.origin().atMillis();
        boolean isElection = action.type().equals(LeaderRecorder.ACTION);
        boolean isOwn = !scope.caller().isAnonymous()
                && ownTeams.contains(new Team(record.team()))
                && atMillis >= addedMillis.getOrDefault(record.team(), 0L);
        boolean isShown = (isAuditor || isOwn) && (selectedTeam.isEmpty() || selectedTeam.equals(record.team()));
        if (!(isShown || isElection) || action.isRefusal() || UNLISTED.contains(action.type())) {
            return null;
        }
        return PastChange.newBuilder()
                .setKind(CLUSTER)
                .setName(ByteString.copyFromUtf8(action.subject()))
                .setAction(action.type())
                .setDetail(action.detail())
                .setAtMillis(atMillis)
                .setUser(isElection ? "" : record.user())
                .build();
    }

    /// Returns a page token. It is encrypted, because a position can contain a hidden key.
    String seal(Bytes position) {
        return position.isEmpty()
                ? ""
                : PageTokens.sealed(position, scope.store().auth().tokenKey());
    }

    Bytes unseal(String token) {
        Bytes position = PageTokens.keyOf(token, scope.store().auth().tokenKey());
        if (!seal(position).equals(token)) {
            throw new IllegalArgumentException("the page is not from this list: begin with the first page");
        }
        return position;
    }
}
