package io.althing.stacks.plugin;

import static io.althing.stacks.plugin.ManagedKind.text;

import io.althing.client.Althing;
import io.althing.client.messaging.GroupSettings;
import io.althing.format.hcl.value.Value;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The resource type `althing_consumer_group`, which manages a consumer group and its retry
/// settings.
final class GroupKind implements ManagedKind {
    @Override
    public List<ResourceArgument> arguments() {
        GroupSettings standard = GroupSettings.of("name");
        return List.of(
                ResourceArgument.identity("name", "The group's name."),
                ResourceArgument.optional(
                        "ordered", Value.FALSE, "Whether messages with one order key are delivered in order."),
                ResourceArgument.optional(
                        "max_attempts", Value.of(standard.maxAttempts()), "Deliveries of a message at most."),
                ResourceArgument.optional(
                        "first_delay_millis", Value.of(standard.firstDelay().toMillis()), "The first retry's delay."),
                ResourceArgument.optional(
                        "max_delay_millis", Value.of(standard.maxDelay().toMillis()), "The longest delay."));
    }

    @Override
    public void validate(Value wanted) {
        settings(wanted);
    }

    @Override
    public Optional<Value> read(Althing althing, Value known) {
        GroupSettings group =
                althing.messagingAdmin().group(text(known, "name")).await().settings();
        return Optional.of(known.with("ordered", Value.of(group.isOrdered()))
                .with("max_attempts", Value.of(group.maxAttempts()))
                .with("first_delay_millis", Value.of(group.firstDelay().toMillis()))
                .with("max_delay_millis", Value.of(group.maxDelay().toMillis())));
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
        althing.messagingAdmin().deleteGroup(text(current, "name")).await();
    }

    private static GroupSettings settings(Value wanted) {
        return new GroupSettings(
                text(wanted, "name"),
                wanted.get("ordered").asBool(),
                wanted.get("max_attempts").asInt(),
                Duration.ofMillis(wanted.get("first_delay_millis").asLong()),
                Duration.ofMillis(wanted.get("max_delay_millis").asLong()));
    }
}
