package io.althing.feature.messaging.state;

import io.althing.store.cluster.AuditAction;
import org.jspecify.annotations.Nullable;

/// Descriptions of what operators do, for the audit log.
final class MessagingAudit {
    private MessagingAudit() {}

    /// Describes the first operation that counts; returns null if there is none.
    static @Nullable AuditAction of(MessagingRequest request) {
        for (MessagingOperation operation : request.operations()) {
            var action = of(operation);
            if (action != null) {
                return action;
            }
        }
        return null;
    }

    private static @Nullable AuditAction of(MessagingOperation operation) {
        return switch (operation) {
            case MessagingOperation.SaveTopic(var topic, var _) ->
                new AuditAction("topic.save", topic.name(), topic.type().name());
            case MessagingOperation.DeleteTopic(var topic) -> new AuditAction("topic.delete", topic, "");
            case MessagingOperation.SaveGroup(var group, var _) ->
                new AuditAction("consumer-group.save", group.name(), "");
            case MessagingOperation.DeleteGroup(var group) -> new AuditAction("consumer-group.delete", group, "");
            case MessagingOperation.SeekTime seek ->
                new AuditAction("consumer-group.seek", seek.group(), seek.topic() + " to " + seek.toMillis() + " ms");
            case MessagingOperation.ReplayDeadLetters replay ->
                new AuditAction("consumer-group.replay", replay.group(), replay.topic());
            default -> null;
        };
    }
}
