package io.althing.stacks.plugin;

import static io.althing.stacks.plugin.ManagedKind.text;

import io.althing.client.Althing;
import io.althing.client.messaging.TopicSettings;
import io.althing.format.hcl.value.Value;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The resource type `althing_topic`, which manages a message topic and its settings.
final class TopicKind implements ManagedKind {
    @Override
    public List<ResourceArgument> arguments() {
        TopicSettings standard = TopicSettings.of("name");
        return List.of(
                ResourceArgument.identity("name", "The topic's name."),
                ResourceArgument.optional(
                                "type",
                                ManagedKind.word(standard.type()),
                                "any, normal, ordered, delayed or transactional.")
                        .asFixed(),
                ResourceArgument.optional(
                                "queues", Value.of(standard.queues()), "From 1 to 64. A change deletes the messages.")
                        .asFixed(),
                ResourceArgument.optional(
                        "retention_millis", Value.of(standard.retention().toMillis()), "When messages are deleted."),
                ResourceArgument.optional(
                        "retention_bytes", Value.of(standard.retentionBytes()), "Above it, the oldest are deleted."),
                ResourceArgument.optional("quota_messages", Value.of(0), "Above it, publishing fails; 0 for no limit."),
                ResourceArgument.optional("quota_bytes", Value.of(0), "Above it, publishing fails; 0 for no limit."));
    }

    @Override
    public void validate(Value wanted) {
        settings(wanted);
    }

    @Override
    public Optional<Value> read(Althing althing, Value known) {
        TopicSettings topic =
                althing.messagingAdmin().topic(text(known, "name")).await().settings();
        return Optional.of(known.with("type", ManagedKind.word(topic.type()))
                .with("queues", Value.of(topic.queues()))
                .with("retention_millis", Value.of(topic.retention().toMillis()))
                .with("retention_bytes", Value.of(topic.retentionBytes()))
                .with("quota_messages", Value.of(topic.quotaMessages()))
                .with("quota_bytes", Value.of(topic.quotaBytes())));
    }

    @Override
    public Value create(Althing althing, Value wanted) {
        althing.messagingAdmin().create(settings(wanted)).await();
        return wanted;
    }

    @Override
    public void update(Althing althing, Value current, Value wanted) {
        althing.messagingAdmin().save(settings(wanted)).await();
    }

    @Override
    public void delete(Althing althing, Value current) {
        althing.messagingAdmin().deleteTopic(text(current, "name")).await();
    }

    private static TopicSettings settings(Value wanted) {
        return new TopicSettings(
                text(wanted, "name"),
                ManagedKind.choice(wanted, "type", TopicSettings.Type.values()),
                wanted.get("queues").asInt(),
                Duration.ofMillis(wanted.get("retention_millis").asLong()),
                wanted.get("retention_bytes").asLong(),
                wanted.get("quota_messages").asLong(),
                wanted.get("quota_bytes").asLong());
    }
}
