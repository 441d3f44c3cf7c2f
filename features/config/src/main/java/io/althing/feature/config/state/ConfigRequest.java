package io.althing.feature.config.state;

import io.althing.feature.config.state.model.ChangeNote;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import java.util.List;

/// A request to [ConfigModule]: all of its operations take effect, in this order and in one
/// revision, or none. The result is a [ConfigResponse].
///
/// @param note its user must be that of the caller: authors and reviewers are compared by it
/// @param number a random one that a client sends again when it repeats the request: the request
///     has one effect then, as long as fewer than 64 others were applied since; 0 for none
public record ConfigRequest(ChangeNote note, List<ConfigOperation> operations, long number) {
    /// A request with more is refused: all members stand still while they apply it.
    public static final int OPERATIONS_MAX = 100;

    public ConfigRequest {
        operations = List.copyOf(operations);
    }

    /// A request without a number.
    public ConfigRequest(ChangeNote note, List<ConfigOperation> operations) {
        this(note, operations, 0);
    }

    /// @param nowMillis since 1970
    public static ConfigRequest of(
            Caller caller, long nowMillis, String reason, long number, ConfigOperation... operations) {
        String user = caller.user();
        var note = new ChangeNote(user == null ? "" : user, nowMillis, reason);
        return new ConfigRequest(note, List.of(operations), number);
    }

    public ConfigRequest withOperations(List<ConfigOperation> others) {
        return new ConfigRequest(note, others, number);
    }

    /// The command that carries this request.
    public Command.ModuleRequest command() {
        return ConfigCodec.command(this);
    }

    /// The same with its caller, who needs the permissions of [ConfigPermission]. The audit log
    /// records what changes releases, reviews and settings.
    public Command onBehalfOf(Caller caller) {
        return command().onBehalfOf(caller, caller.origin() == null ? null : ConfigAudit.of(this));
    }
}
