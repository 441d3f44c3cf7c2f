package io.althing.cli.coordination;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.RedisLock;
import java.time.Instant;
import java.util.Optional;

/// Formats locks and similar resources, with their holders and waiters, for the output of the
/// commands.
final class ResourceFormat {
    private ResourceFormat() {}

    static String age(Optional<Instant> since) {
        return since.map(at -> InstantFormat.since(at, Instant.now())).orElse("-");
    }

    static JsonObject json(HeldResource resource) {
        JsonObject out = Json.object("kind", ResourceKindOption.word(resource.kind()), "name", resource.name());
        out.addProperty("revision", resource.revision());
        if (resource.permits() > 0) {
            out.addProperty("permits", resource.permits());
        }
        out.addProperty("holdersTotal", resource.holdersTotal());
        JsonArray holders = new JsonArray();
        resource.holders().forEach(each -> holders.add(json(each)));
        out.add("holders", holders);
        out.addProperty("waitingTotal", resource.waitingTotal());
        JsonArray waiting = new JsonArray();
        resource.waiting().forEach(each -> waiting.add(json(each)));
        out.add("waiting", waiting);
        return out;
    }

    static JsonObject json(RedisLock lock) {
        JsonObject out =
                Json.object("kind", "redis", "name", lock.name(), "database", lock.database(), "token", lock.token());
        JsonArray holders = new JsonArray();
        lock.holders().forEach(holders::add);
        out.add("holders", holders);
        addSince(out, Optional.of(lock.since()));
        lock.expiresAt().ifPresent(at -> out.addProperty("expiresAtMillis", at.toEpochMilli()));
        return out;
    }

    private static JsonObject json(HeldResource.Holder holder) {
        JsonObject out = Json.object(
                "session",
                LeaseId.show(holder.session()),
                "token",
                holder.token(),
                "shared",
                !holder.isAlone(),
                "permits",
                holder.permits(),
                "owner",
                holder.owner(),
                "label",
                holder.label());
        addSince(out, holder.since());
        if (!holder.value().isEmpty()) {
            Json.add(out, "value", holder.value());
        }
        return out;
    }

    private static JsonObject json(HeldResource.Waiter waiter) {
        JsonObject out = Json.object(
                "session",
                LeaseId.show(waiter.session()),
                "priority",
                waiter.priority(),
                "permits",
                waiter.permits(),
                "owner",
                waiter.owner(),
                "label",
                waiter.label());
        addSince(out, waiter.since());
        return out;
    }

    static void addSince(JsonObject out, Optional<Instant> since) {
        since.ifPresent(at -> out.addProperty("sinceMillis", at.toEpochMilli()));
    }
}
