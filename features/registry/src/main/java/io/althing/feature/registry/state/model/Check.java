package io.althing.feature.registry.state.model;

import org.jspecify.annotations.Nullable;

/// A health check of an instance, or of a node and so of all its instances.
///
/// @param title for people
/// @param instance name of the instance on the same node; empty for a check of the node
/// @param output of the last run, or what was reported
/// @param notes for people
public record Check(
        CheckId id,
        String title,
        String instance,
        Health health,
        String output,
        String notes,
        CheckDefinition definition) {
    /// The option of an alias that names the user who registered it: it shows only what that user may read.
    public static final String USER_OPTION = "user";

    /// Returns this check as it is stored for a user.
    ///
    /// @param user null while authentication is off
    public Check registeredBy(@Nullable String user) {
        if (user == null || definition.kind() != CheckKind.ALIAS) {
            return this;
        }
        return new Check(id, title, instance, health, output, notes, definition.withOption(USER_OPTION, user));
    }

    /// Returns this check of a node for a caller who may read an instance on the node, but not the node. That
    /// caller needs the health to choose instances, but not what the check does or reports.
    public Check withoutDetails() {
        return id.name().equals(MemberCheck.NAME)
                ? this
                : new Check(id, id.name(), instance, health, "", "", CheckDefinition.REPORTED);
    }

    /// Returns this check without the password, the headers and the body of its request.
    public Check withoutSecrets() {
        return new Check(id, title, instance, health, output, notes, definition.withoutSecrets());
    }
}
