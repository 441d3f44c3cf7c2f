package io.althing.protocol.consul.query;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.consul.state.Versioned;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.JsonLists;
import io.althing.protocol.consul.kv.ConsulCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Converts the definitions of prepared queries to and from Consul's JSON.
final class QueryJson {
    private static final String PREFIX_MATCH = "name_prefix_match";

    private QueryJson() {}

    static JsonObject of(Versioned<PreparedQuery> versioned) {
        JsonObject json = of(versioned.value());
        json.addProperty("CreateIndex", versioned.createRevision());
        json.addProperty("ModifyIndex", versioned.changeRevision());
        return json;
    }

    static JsonObject of(PreparedQuery query) {
        var json = new JsonObject();
        json.addProperty("ID", query.id().toString());
        json.addProperty("Name", query.name());
        var session = query.session();
        json.addProperty("Session", session == null ? "" : session.toString());
        // Hide the token, because users other than its owner may read the query.
        json.addProperty("Token", query.token().isEmpty() ? "" : "<hidden>");
        var template = new JsonObject();
        template.addProperty("Type", query.template().matchesPrefix() ? PREFIX_MATCH : "");
        template.addProperty("Regexp", query.template().regexp());
        template.addProperty("RemoveEmptyTags", query.template().removesEmptyTags());
        json.add("Template", template);
        json.add("Service", target(query.target()));
        json.add("DNS", dns(query));
        return json;
    }

    private static JsonObject target(PreparedQuery.Target target) {
        var failover = new JsonObject();
        failover.addProperty("NearestN", target.nearestDatacenters());
        failover.add("Datacenters", list(target.datacenters()));
        var json = new JsonObject();
        json.addProperty("Service", target.service());
        json.add("Failover", failover);
        json.addProperty("OnlyPassing", target.onlyPassing());
        json.add("IgnoreCheckIDs", list(target.ignoredChecks()));
        json.addProperty("Near", target.near());
        json.add("Tags", list(target.tags()));
        json.add("NodeMeta", map(target.nodeMeta()));
        json.add("ServiceMeta", map(target.serviceMeta()));
        json.addProperty("Connect", false);
        return json;
    }

    static JsonObject dns(PreparedQuery query) {
        var dns = new JsonObject();
        dns.addProperty("TTL", query.dnsTtl());
        return dns;
    }

    /// Returns the list as JSON, or JSON null if it is empty. Clients expect a list that they
    /// omitted to come back as null.
    private static JsonElement list(List<String> texts) {
        return texts.isEmpty() ? JsonNull.INSTANCE : JsonLists.of(texts);
    }

    private static JsonElement map(SortedMap<String, String> texts) {
        return texts.isEmpty() ? JsonNull.INSTANCE : JsonLists.of(texts);
    }

    /// Parses the definition of a query.
    ///
    /// @throws ApiException if the definition is not valid
    static PreparedQuery parse(JsonFields fields, UUID id) {
        JsonFields service = fields.object("Service");
        if (service == null || service.text("Service").isEmpty()) {
            throw ApiException.badRequest("Must provide a Service name to query");
        }
        String session = fields.text("Session");
        var sessionId = ConsulCommands.id(session);
        if (sessionId == null && !session.isEmpty()) {
            throw ApiException.badRequest("invalid session \"" + session + "\"");
        }
        JsonFields dns = fields.object("DNS");
        if (dns != null) {
            // Parse the TTL only to reject an invalid value.
            dns.duration("TTL");
        }
        return new PreparedQuery(
                id,
                fields.text("Name"),
                sessionId,
                fields.text("Token"),
                template(fields.object("Template")),
                target(service),
                dns == null ? "" : dns.text("TTL"));
    }

    private static PreparedQuery.Template template(@Nullable JsonFields fields) {
        if (fields == null) {
            return PreparedQuery.Template.NONE;
        }
        String type = fields.text("Type");
        if (!type.isEmpty() && !type.equals(PREFIX_MATCH)) {
            throw ApiException.badRequest("Bad Template.Type \"" + type + "\": only " + PREFIX_MATCH + " is supported");
        }
        String regexp = fields.text("Regexp");
        try {
            Regex.compile(regexp, new Steps("the template"));
        } catch (ProgramException e) {
            throw ApiException.badRequest("Bad Template.Regexp: " + e.getMessage());
        }
        return new PreparedQuery.Template(!type.isEmpty(), regexp, fields.flag("RemoveEmptyTags"));
    }

    private static PreparedQuery.Target target(JsonFields fields) {
        JsonFields failover = fields.object("Failover");
        List<String> datacenters = new ArrayList<>();
        if (failover != null) {
            datacenters.addAll(failover.texts("Datacenters"));
            for (JsonFields target : failover.objects("Targets")) {
                datacenters.add(target.text("Datacenter"));
            }
        }
        return new PreparedQuery.Target(
                fields.text("Service"),
                failover == null ? 0 : Math.max(0, failover.number("NearestN", 0)),
                datacenters,
                fields.flag("OnlyPassing"),
                fields.texts("IgnoreCheckIDs"),
                fields.text("Near"),
                fields.texts("Tags"),
                fields.textEntries("NodeMeta"),
                fields.textEntries("ServiceMeta"));
    }
}
