package io.althing.cli.services;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.discovery.ServiceAdmin.FailingCheck;
import io.althing.client.discovery.ServiceInstance;
import java.util.List;
import java.util.Locale;

/// Formats instances of services.
final class InstanceFormat {
    static final String[] TITLES = {"INSTANCE", "ADDRESS", "STATE", "HEALTH", "WEIGHT", "ZONE", "VERSION", "NODE"};

    private InstanceFormat() {}

    static String[] cells(ServiceInstance instance) {
        return new String[] {
            EscapedText.cell(instance.id()),
            EscapedText.cell(instance.address()),
            word(instance.state()),
            word(instance.health()),
            String.valueOf(instance.weight()),
            orDash(instance.zone()),
            orDash(instance.version()),
            EscapedText.cell(instance.node())
        };
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : EscapedText.cell(text);
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /// Returns a line such as `orders-1: HTTP on port 8080 is critical: connection refused`.
    static String line(FailingCheck check) {
        String of = check.instance().isEmpty() ? "node " + check.node() : check.instance();
        String output = check.output().strip();
        return EscapedText.cell(of) + ": " + EscapedText.cell(check.title()) + " is " + word(check.health())
                + (output.isEmpty() ? "" : ": " + EscapedText.cell(output))
                + (check.notes().isEmpty() ? "" : " (" + EscapedText.cell(check.notes()) + ")");
    }

    static JsonObject json(ServiceInstance instance) {
        return Json.object(
                "service",
                instance.service(),
                "instance",
                instance.id(),
                "node",
                instance.node(),
                "host",
                instance.host(),
                "port",
                instance.port(),
                "state",
                word(instance.state()),
                "health",
                word(instance.health()),
                "weight",
                instance.weight(),
                "tags",
                instance.tags(),
                "labels",
                instance.labels());
    }

    static JsonArray json(List<FailingCheck> failing) {
        JsonArray all = new JsonArray();
        failing.forEach(each -> all.add(Json.object(
                "node",
                each.node(),
                "instance",
                each.instance(),
                "check",
                each.title(),
                "health",
                word(each.health()),
                "output",
                each.output(),
                "notes",
                each.notes())));
        return all;
    }
}
