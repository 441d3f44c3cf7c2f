package io.althing.cli.state;

import com.google.gson.JsonObject;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.client.stack.StackDetails;
import io.althing.client.stack.StackDrift;
import io.althing.client.stack.StackPlan;
import io.althing.client.stack.StackRun;
import io.althing.client.stack.StackSummary;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Formats stacks, their locks and their runs as text and as JSON.
final class StateFormat {
    private StateFormat() {}

    static String word(Object constant) {
        return constant.toString().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    static String cell(String text) {
        return text.isEmpty() ? "-" : EscapedText.cell(text);
    }

    static String operation(String text) {
        return cell(text.startsWith("OperationType") ? word(text.substring("OperationType".length())) : text);
    }

    /// Returns the name that a client has given itself, followed by its user if it has logged in.
    static String client(String who, String user) {
        return user.isEmpty() || who.isEmpty() ? cell(who + user) : cell(who) + " as " + cell(user);
    }

    static String describe(StackSummary.Holder lock) {
        return client(lock.who(), lock.user()) + " (" + operation(lock.operation()) + ") for "
                + InstantFormat.since(lock.since(), Instant.now());
    }

    /// Returns notes about what needs an operator's attention: an interrupted apply, plans to
    /// approve, or drift.
    static List<String> remarks(StackSummary stack) {
        List<String> remarks = new ArrayList<>();
        if (stack.isInterrupted()) {
            remarks.add("an apply was interrupted: run `althing ctl stack recover` in its folder");
        }
        if (stack.pendingPlans() > 0) {
            remarks.add("plans to approve: " + stack.pendingPlans());
        }
        stack.drift().filter(drift -> drift.count() > 0).ifPresent(drift -> remarks.add("drifted: " + drift.count()));
        stack.drift()
                .filter(drift -> !drift.error().isEmpty())
                .ifPresent(_ -> remarks.add("the check for drift fails"));
        return remarks;
    }

    static JsonObject json(StackSummary stack) {
        JsonObject json = Json.object(
                "name",
                stack.name(),
                "waiting",
                stack.waiting(),
                "journalRecords",
                stack.journalRecords(),
                "interrupted",
                stack.isInterrupted(),
                "pendingPlans",
                stack.pendingPlans(),
                "lockExpirySeconds",
                stack.lockExpiry().toSeconds(),
                "requiresLock",
                stack.requiresLock(),
                "allowsPush",
                stack.allowsPush());
        stack.state().ifPresent(state -> json.add("state", json(state)));
        stack.lock().ifPresent(lock -> json.add("lock", json(lock)));
        stack.run().ifPresent(run -> json.add("run", json(run)));
        stack.drift().ifPresent(drift -> json.add("drift", json(drift)));
        return json;
    }

    static JsonObject json(StackSummary.Version version) {
        return Json.object(
                "version",
                version.number(),
                "lineage",
                version.lineage(),
                "serial",
                version.serial(),
                "sizeBytes",
                version.sizeBytes(),
                "resources",
                version.resources(),
                "encrypted",
                version.isEncrypted(),
                "time",
                version.time(),
                "user",
                version.user(),
                "who",
                version.who(),
                "operation",
                version.operation(),
                "restoredFrom",
                version.restoredFrom());
    }

    static JsonObject json(StackSummary.Holder lock) {
        return Json.object(
                "id",
                lock.id(),
                "who",
                lock.who(),
                "operation",
                lock.operation(),
                "user",
                lock.user(),
                "address",
                lock.address(),
                "since",
                lock.since(),
                "expires",
                lock.expires().orElse(null),
                "leased",
                lock.lease() != 0,
                "token",
                lock.token());
    }

    static JsonObject json(StackDetails.Event event) {
        return Json.object(
                "event",
                word(event.kind()),
                "time",
                event.time(),
                "user",
                event.user(),
                "lockId",
                event.lockId(),
                "who",
                event.who(),
                "operation",
                event.operation(),
                "detail",
                event.detail());
    }

    static JsonObject json(StackRun run) {
        return Json.object(
                "run",
                run.number(),
                "status",
                word(run.status()),
                "operation",
                run.operation(),
                "user",
                run.user(),
                "who",
                run.who(),
                "started",
                run.started(),
                "finished",
                run.finished().orElse(null),
                "summary",
                run.summary(),
                "steps",
                run.steps());
    }

    static JsonObject json(StackRun.Progress step) {
        return Json.object(
                "id",
                step.id(),
                "address",
                step.address(),
                "action",
                step.action(),
                "dependencies",
                step.dependencies(),
                "status",
                word(step.status()),
                "detail",
                step.detail(),
                "started",
                step.started().orElse(null),
                "finished",
                step.finished().orElse(null));
    }

    static JsonObject json(StackPlan plan) {
        return Json.object(
                "plan",
                plan.number(),
                "status",
                word(plan.status()),
                "digest",
                plan.digest(),
                "serial",
                plan.serial(),
                "summary",
                plan.summary(),
                "user",
                plan.user(),
                "time",
                plan.time(),
                "reviewer",
                plan.reviewer(),
                "reviewed",
                plan.reviewed().orElse(null),
                "text",
                plan.text());
    }

    static JsonObject json(StackDrift drift) {
        return Json.object(
                "agent",
                drift.agent(),
                "checked",
                drift.checked(),
                "since",
                drift.since().orElse(null),
                "count",
                drift.count(),
                "resources",
                drift.resources(),
                "error",
                drift.error(),
                "plan",
                drift.plan(),
                "text",
                drift.text());
    }
}
