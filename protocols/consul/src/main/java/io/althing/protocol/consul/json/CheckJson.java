package io.althing.protocol.consul.json;

import com.google.gson.JsonObject;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.platform.settings.GoDuration;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Health checks as `/v1/health/node` returns them.
public final class CheckJson {
    /// The check that takes a node out of service.
    public static final String NODE_MAINTENANCE = "_node_maintenance";

    /// The check that takes an instance out of service begins with this, before the ID.
    public static final String SERVICE_MAINTENANCE = "_service_maintenance:";

    private CheckJson() {}

    /// @param instance that the check belongs to; null for a check of the node
    public static JsonObject of(Registered<Check> registered, @Nullable Instance instance) {
        return of(registered, instance, false);
    }

    /// @param showsSecrets whether the definition has the password of its URL, its headers and its body
    public static JsonObject of(Registered<Check> registered, @Nullable Instance instance, boolean showsSecrets) {
        Check check = registered.value();
        // In Consul the check of a server has no type and no TTL.
        CheckDefinition definition = MemberCheck.is(check) ? CheckDefinition.REPORTED : check.definition();
        var json = new JsonObject();
        json.addProperty("Node", check.id().node());
        json.addProperty("CheckID", check.id().name());
        json.addProperty("Name", check.title());
        json.addProperty("Status", HealthText.of(check.health()));
        json.addProperty("Notes", check.notes());
        json.addProperty("Output", check.output());
        json.addProperty("ServiceID", check.instance());
        json.addProperty("ServiceName", instance == null ? "" : instance.service());
        json.add("ServiceTags", JsonLists.of(instance == null ? List.of() : instance.tags()));
        json.addProperty("Type", type(check.id().name(), definition));
        json.addProperty("Interval", GoDuration.format(definition.interval()));
        json.addProperty("Timeout", GoDuration.format(definition.timeout()));
        json.addProperty("ExposedPort", 0);
        json.add("Definition", CheckDefinitionJson.of(definition, showsSecrets));
        json.addProperty("CreateIndex", registered.createRevision());
        json.addProperty("ModifyIndex", registered.changeRevision());
        return json;
    }

    private static String type(String id, CheckDefinition definition) {
        boolean isMaintenance = id.equals(NODE_MAINTENANCE) || id.startsWith(SERVICE_MAINTENANCE);
        return isMaintenance ? "maintenance" : CheckDefinitionJson.type(definition);
    }

    /// Reads a check that an agent or the cluster runs.
    ///
    /// @param instance the ID of its service instance; empty for a check of the node
    /// @param service for its title, unless it has one
    /// @param name its ID unless the registration has one
    /// @param agent the node whose agent runs the check; empty if the members do
    /// @throws ApiException if it is not valid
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

    /// The ID of a check that is registered through `/v1/agent`.
    ///
    /// @param name its ID unless the registration has one
    public static String id(JsonFields fields, String name) {
        String given = fields.text("CheckID").isEmpty() ? fields.text("ID") : fields.text("CheckID");
        return given.isEmpty() ? name : given;
    }

    /// The program and the arguments of such a check; empty unless it is a script.
    public static List<String> command(JsonFields fields) {
        return CheckDefinitionJson.command(fields);
    }

    /// The checks in the registration of a service instance, by the ID that each gets unless it has one.
    public static Map<String, JsonFields> inService(JsonFields service, String instance) {
        var descriptions = new ArrayList<JsonFields>();
        JsonFields single = service.object("Check");
        // Clients send an empty object for no check.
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

    /// Reads a check of a catalog registration or a transaction, which the client reports or runs.
    ///
    /// @param node unless the check names one
    /// @throws ApiException if it is not valid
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
