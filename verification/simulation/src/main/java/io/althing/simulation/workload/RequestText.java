package io.althing.simulation.workload;

import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.KeyOperation;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.RangeQuery;
import io.althing.store.command.SiteChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Describes requests and responses in the trace.
final class RequestText {
    private RequestText() {}

    static String of(@Nullable Command command, @Nullable RangeQuery query) {
        if (query != null) {
            return operation(query);
        }
        return switch (command) {
            case null -> "do nothing";
            case Command.Put put -> operation(put);
            case Command.DeleteRange delete -> operation(delete);
            case Command.Transaction transaction -> operation(transaction);
            case Command.Compact(var revision, var _) -> "compact up to revision " + revision;
            case Command.GrantLease(var id, var ttl) -> "grant lease " + id + " for " + ttl.toMillis() + " ms";
            case Command.RevokeLease(var id) -> "revoke lease " + id;
            case Command.ExpireLeases expire -> "expire leases " + expire.ids();
            case MembershipChange member -> member.toString();
            case Command.CheckState() -> "compare states";
            case Command.RaiseFeatureLevel(var level) -> "use feature level " + level;
            case Command.RaiseAlarm(var memberAlarm) -> "raise " + memberAlarm;
            case Command.ClearAlarm(var memberAlarm) -> "clear " + memberAlarm;
            case Command.ModuleRequest moduleRequest ->
                "request to module " + moduleRequest.module() + " for " + moduleRequest.names();
            case Command.Batch(var commands) ->
                commands.stream().map(each -> of(each, null)).collect(Collectors.joining(" and ", "all of ", ""));
            case Command.Authenticated(var user, var _, var _, var plain) -> "as " + user + ", " + of(plain, null);
            case SiteChange change -> change.getClass().getSimpleName();
            case Command.AcceptClockJump(var millis) -> "accept a jump of the clocks by " + millis + " ms";
            case Command.MoveLeader(var target) -> "move leadership to " + target;
            case Command.RecordAudit recordAudit -> recordAudit.toString();
            case Command.Audited audited -> of(audited.command(), null) + ", with an audit record";
            case AuthChange auth -> auth.toString();
        };
    }

    private static String operation(KeyOperation keyOperation) {
        return switch (keyOperation) {
            case Command.Put put -> "put " + put.key() + " = " + brief(put.value());
            case Command.DeleteRange delete -> "delete " + range(delete.range());
            case RangeQuery query ->
                "read " + range(query.range()) + (query.revision() > 0 ? " at revision " + query.revision() : "");
            case Command.Transaction(var keyConditions, var success, var failure)
            when keyConditions.isEmpty() -> operations(success) + " at once";
            case Command.Transaction(var keyConditions, var success, var failure) ->
                "(if " + keyConditions.stream().map(RequestText::compare).collect(Collectors.joining(" and ")) + ": "
                        + operations(success) + (failure.isEmpty() ? "" : "; else: " + operations(failure)) + ")";
        };
    }

    private static String operations(List<KeyOperation> keyOperations) {
        return keyOperations.stream().map(RequestText::operation).collect(Collectors.joining(" and "));
    }

    private static String compare(KeyCondition keyCondition) {
        return "the " + keyCondition.target().name().toLowerCase(Locale.ROOT) + " of " + range(keyCondition.range())
                + " "
                + relation(keyCondition.relation()) + " "
                + (keyCondition.target() == KeyCondition.Target.VALUE
                        ? brief(keyCondition.value())
                        : keyCondition.number());
    }

    /// Returns the value as text. A long value is cut to its start and its length, because the rest
    /// is only padding.
    private static String brief(Bytes value) {
        String text = value.toString();
        return text.length() <= 40 ? text : text.substring(0, 12) + "(" + text.length() + " bytes)";
    }

    private static String relation(KeyCondition.Relation relation) {
        return switch (relation) {
            case EQUAL -> "=";
            case NOT_EQUAL -> "!=";
            case LESS -> "<";
            case GREATER -> ">";
        };
    }

    private static String range(KeyRange range) {
        return range.from().isEmpty() ? "everything" : range.from().toString();
    }

    static String of(CommandResult commandResult) {
        String at = " at revision " + commandResult.revision();
        return switch (commandResult) {
            case CommandResult.Put(var revision, var previous) -> "done" + at + ", it was " + pair(previous);
            case CommandResult.Deleted deleted -> "deleted " + deleted.count() + at;
            case CommandResult.Range range ->
                range.pairs().stream().map(RequestText::pair).collect(Collectors.joining(", ", "[", "]")) + at;
            case CommandResult.Transaction(var revision, var isSucceeded, var commandResults) ->
                (isSucceeded ? "yes" : "no")
                        + commandResults.stream().map(RequestText::of).collect(Collectors.joining(", ", ": ", ""))
                        + at;
            case CommandResult.Compacted compacted -> "compacted" + at;
            case CommandResult.LeaseGranted granted ->
                "granted for " + granted.ttl().toMillis() + " ms" + at;
            case CommandResult.LeaseRevoked revoked -> "revoked" + at;
            case CommandResult.Alarms(var revision, var memberAlarms) -> memberAlarms + at;
            case CommandResult.Hashed hashed -> "hashed" + at;
            case CommandResult.ModuleResult moduleResult -> moduleResult.response() + at;
            case CommandResult.Batch batch ->
                (batch.isRefusal() ? "refused" : "applied")
                        + batch.commandResults().stream()
                                .map(RequestText::of)
                                .collect(Collectors.joining(", ", ": ", ""))
                        + at;
            case CommandResult.Done done -> "done" + at;
            case CommandResult.Failed(var revision, var failure) ->
                "no: " + failure.name().toLowerCase(Locale.ROOT).replace('_', ' ') + at;
        };
    }

    private static String pair(@Nullable KeyValue pair) {
        return pair == null ? "nothing" : pair.key() + " = " + brief(pair.value());
    }
}
