package io.althing.feature.registry.state.model;

import org.jspecify.annotations.Nullable;

/// A health check of an instance or of a node. A check of a node affects all instances on that
/// node.
///
/// @param title a name for people to read
/// @param instance the name of the checked instance on the same node; empty for a check of the node
/// @param output the output of the last run, or the text that was reported
/// @param notes free text for people to read
public record Check(
        CheckId id,
        String title,
        String instance,
        Health health,
        String output,
        String notes,
        CheckDefinition definition) {
    /// The option of an alias check that names the user who registered it. The check shows only
    /// health that this user may read.
    public static final String USER_OPTION = "user";

    /// Returns this check as it is stored when a user registers it. An alias check records the user
    /// in [#USER_OPTION]; other checks are unchanged.
    ///
    /// @param user the registering user; null while authentication is disabled
    public Check registeredBy(@Nullable String user) {
        if (user == null || definition.kind() != CheckKind.ALIAS) {
            return this;
        }
        return new Check(id, title, instance, health, output, notes, definition.withOption(USER_OPTION, user));
    }

    /// Returns this check of a node without its definition, output and notes. This form is for a
    /// caller who may read an instance on the node, but not the node itself. Such a caller needs
    /// only the health, in order to choose instances.
    public Check withoutDetails() {
        return id.name().equals(MemberCheck.NAME)
                ? this
                : new Check(id, id.name(), instance, health, "", "", CheckDefinition.REPORTED);
    }

    /// Returns this check without the password, the headers and the body of its request.
    public Check withoutSecrets() {
        return new Check(id, title, instance, health, output, notes, definition.withoutSecrets());
    }

    public Check withResult(Health newHealth, String newOutput) {
        return new Check(id, title, instance, newHealth, newOutput, notes, definition);
    }
}
