package io.althing.protocol.consul.query;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.consul.state.Versioned;
import io.althing.format.json.JsonTrees;
import io.althing.platform.program.ProgramException;
import io.althing.platform.program.Regex;
import io.althing.platform.program.Steps;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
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

    static ObjectNode of(Versioned<PreparedQuery> versioned) {
        ObjectNode json = of(versioned.value());
        json.put("CreateIndex", versioned.createRevision());
        json.put("ModifyIndex", versioned.changeRevision());
        return json;
    }

    static ObjectNode of(PreparedQuery query) {
        var json = JsonTrees.object().put("ID", query.id().toString()).put("Name", query.name());
        var session = query.session();
        json.put("Session", session == null ? "" : session.toString());
        // Hide the token, because users other than its owner may read the query.
        json.put("Token", query.token().isEmpty() ? "" : "<hidden>");
        json.putObject("Template")
                .put("Type", query.template().matchesPrefix() ? PREFIX_MATCH : "")
                .put("Regexp", query.template().regexp())
                .put("RemoveEmptyTags", query.template().removesEmptyTags());
        json.set("Service", target(query.target()));
        json.set("DNS", dns(query));
        return json;
    }

    private static ObjectNode target(PreparedQuery.Target target) {
        var failover = JsonTrees.object().put("NearestN", target.nearestDatacenters());
        failover.set("Datacenters", list(target.datacenters()));
        var json = JsonTrees.object().put("Service", target.service());
        json.set("Failover", failover);
        json.put("OnlyPassing", target.onlyPassing());
        json.set("IgnoreCheckIDs", list(target.ignoredChecks()));
        json.put("Near", target.near());
        json.set("Tags", list(target.tags()));
        json.set("NodeMeta", map(target.nodeMeta()));
        json.set("ServiceMeta", map(target.serviceMeta()));
        json.put("Connect", false);
        return json;
    }

    static ObjectNode dns(PreparedQuery query) {
        return JsonTrees.object().put("TTL", query.dnsTtl());
    }

    /// Returns the list as JSON, or JSON null if it is empty. Clients expect a list that they
    /// omitted to come back as null.
    private static JsonNode list(List<String> texts) {
        return texts.isEmpty() ? NullNode.instance : JsonTrees.array(texts);
    }

    private static JsonNode map(SortedMap<String, String> texts) {
        return texts.isEmpty() ? NullNode.instance : JsonTrees.object(texts);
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
