package io.althing.protocol.consul.json;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.format.json.JsonTrees;
import io.althing.platform.settings.GoDuration;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Converts health checks to and from Consul's JSON, in the form that `/v1/health/node` returns.
public final class CheckJson {
    /// The ID of the check that puts a node into maintenance mode.
    public static final String NODE_MAINTENANCE = "_node_maintenance";

    /// The ID of the check that puts an instance into maintenance mode is this prefix, followed by
    /// the instance's ID.
    public static final String SERVICE_MAINTENANCE = "_service_maintenance:";

    private CheckJson() {}

    /// Returns the JSON of a check, without the secrets in its definition.
    ///
    /// @param instance the instance that the check belongs to, or null for a check of the node
    public static ObjectNode of(Registered<Check> registered, @Nullable Instance instance) {
        return of(registered, instance, false);
    }

    /// Returns the JSON of a check.
    ///
    /// @param showsSecrets whether the definition includes the password in its URL, its headers and
    ///     its body
    public static ObjectNode of(Registered<Check> registered, @Nullable Instance instance, boolean showsSecrets) {
        Check check = registered.value();
        // Hide the definition of a member's own check: in Consul, a server's check has no type and no TTL.
        CheckDefinition definition = MemberCheck.is(check) ? CheckDefinition.REPORTED : check.definition();
        var json = JsonTrees.object()
                .put("Node", check.id().node())
                .put("CheckID", check.id().name())
                .put("Name", check.title())
                .put("Status", HealthText.of(check.health()))
                .put("Notes", check.notes())
                .put("Output", check.output())
                .put("ServiceID", check.instance())
                .put("ServiceName", instance == null ? "" : instance.service());
        json.set("ServiceTags", JsonTrees.array(instance == null ? List.of() : instance.tags()));
        json.put("Type", type(check.id().name(), definition));
        json.put("Interval", GoDuration.format(definition.interval()));
        json.put("Timeout", GoDuration.format(definition.timeout()));
        json.put("ExposedPort", 0);
        json.set("Definition", CheckDefinitionJson.of(definition, showsSecrets));
        json.put("CreateIndex", registered.createRevision());
        json.put("ModifyIndex", registered.changeRevision());
        return json;
    }

    private static String type(String id, CheckDefinition definition) {
        boolean isMaintenance = id.equals(NODE_MAINTENANCE) || id.startsWith(SERVICE_MAINTENANCE);
        return isMaintenance ? "maintenance" : CheckDefinitionJson.type(definition);
    }

    /// Parses a check that is registered through `/v1/agent`.
    ///
    /// @param instance the ID of the check's service instance, or an empty string for a check of
    ///     the node
    /// @param service the service name, used in the default title
    /// @param name the ID to use if the registration has none
    /// @param agent the node whose agent runs the check, or an empty string if the members run it
    /// @throws ApiException if the check is not valid
    public static Check parseForAgent(
            JsonFields fields, String node, String instance, String service, String name, String agent) {
        String id = id(fields, name);
        String title = fields.text("Name");
        return new Check(
                new CheckId(node, NameRules.checked("check ID", id)),
                title.isEmpty() ? "Service '" + service + "' check" : title,
                instance,
                HealthText.parse(fields.text("Status").isEmpty() ? "critical" : fields.text("Status")),
                "",
                fields.text("Notes"),
                CheckDefinitionJson.parseForAgent(fields, id, agent));
    }

    /// Returns the ID of a check that is registered through `/v1/agent`.
    ///
    /// @param name the ID to use if the registration has none
    public static String id(JsonFields fields, String name) {
        String given = fields.text("CheckID").isEmpty() ? fields.text("ID") : fields.text("CheckID");
        return given.isEmpty() ? name : given;
    }

    /// Returns the program and the arguments of a script check, or an empty list for other checks.
    public static List<String> command(JsonFields fields) {
        return CheckDefinitionJson.command(fields);
    }

    /// Returns the checks in the registration of a service instance. The key of each check is its
    /// default ID, which applies if the check names no ID itself.
    public static Map<String, JsonFields> inService(JsonFields service, String instance) {
        var descriptions = new ArrayList<JsonFields>();
        JsonFields single = service.object("Check");
        // Some clients send an empty object to mean "no check".
        if (single != null && !service.entries("Check").values().stream().allMatch(BodySchema::isEmpty)) {
            descriptions.add(single);
        }
        descriptions.addAll(service.objects("Checks"));
        var checks = new LinkedHashMap<String, JsonFields>();
        for (JsonFields description : descriptions) {
            String number = descriptions.size() == 1 ? "" : ":" + (checks.size() + 1);
            checks.put("service:" + instance + number, description);
        }
        return checks;
    }

    /// Parses a check from a catalog registration or a transaction. Members do not run such a
    /// check.
    ///
    /// @param node the node to use if the check names none
    /// @throws ApiException if the check is not valid
    public static Check parseForCatalog(JsonFields fields, String node) {
        String on = fields.text("Node").isEmpty() ? node : fields.text("Node");
        String id = fields.text("CheckID").isEmpty() ? fields.text("Name") : fields.text("CheckID");
        return new Check(
                new CheckId(NameRules.checked("node name", on), NameRules.checked("check ID", id)),
                fields.text("Name"),
                fields.text("ServiceID"),
                HealthText.parse(fields.text("Status").isEmpty() ? "critical" : fields.text("Status")),
                fields.text("Output"),
                fields.text("Notes"),
                CheckDefinitionJson.parseForCatalog(fields, id, on));
    }
}
