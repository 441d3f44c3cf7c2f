package io.althing.protocol.consul.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Defines which fields the body of a request may have. Consul rejects unknown fields in most
/// bodies, so that a misspelt `Check` does not register a service that is always healthy. A field
/// with an empty value is always accepted, because many clients send every field they know.
public final class BodySchema {
    /// The schema that accepts an object with any fields.
    private static final BodySchema ANY = new BodySchema(false);

    private static final String ENTERPRISE = "there are no namespaces and partitions, as in Consul's community edition";
    private static final String PEERS = "there are no cluster peers: name a data centre";
    private static final String PROGRAMS = "give the program and its arguments to an agent as Args";
    private static final String INDEXES = " CreateIndex ModifyIndex";
    private static final Set<String> SCOPES = Set.of("namespace", "partition");
    private static final Set<String> EMPTY_VALUES = Set.of("null", "\"\"", "false", "0");

    /// The schema for `/v1/agent/check/register`, and for the checks in [#AGENT_SERVICE].
    public static final BodySchema AGENT_CHECK = strict("ID CheckID Name Notes Status ServiceID Token TTL Args"
                    + " ScriptArgs Shell HTTP Method Header Body DisableRedirects TCP TCPUseTLS UDP GRPC GRPCUseTLS"
                    + " H2PING H2PingUseTLS TLSServerName TLSSkipVerify AliasNode AliasService Interval Timeout"
                    + " SuccessBeforePassing FailuresBeforeWarning FailuresBeforeCritical OutputMaxSize"
                    + " DeregisterCriticalServiceAfter")
            .refusing("Script DockerContainerID OSService", PROGRAMS);

    /// The schema for `/v1/agent/service/register`.
    public static final BodySchema AGENT_SERVICE =
            service("Name Token").with("Check", AGENT_CHECK).with("Checks", AGENT_CHECK);

    /// The schema for `/v1/agent/check/update`.
    public static final BodySchema CHECK_UPDATE = strict("Status Output");

    /// The schema for a service in the catalog. It accepts the fields of responses too, because
    /// clients write back what they have read.
    private static final BodySchema SERVICE = service("Service ContentHash Datacenter" + INDEXES);

    private static final BodySchema CHECK = strict("Node CheckID Name Status Notes Output ServiceID ServiceName"
                    + " ServiceTags Type Interval Timeout ExposedPort" + INDEXES)
            .with("Definition", lenient().refusing("SessionName", "checks do not follow sessions: use a TTL check"));

    /// The schema for `/v1/catalog/register`.
    public static final BodySchema CATALOG_REGISTRATION = node("NodeMeta SkipNodeUpdate Token WriteRequest")
            .with("Service", SERVICE)
            .with("Check", CHECK)
            .with("Checks", CHECK);

    /// The schema for `/v1/catalog/deregister`. It must be strict: if a misspelt `ServiceID` were
    /// ignored, the whole node would be removed.
    public static final BodySchema CATALOG_DEREGISTRATION =
            strict("Node Address Datacenter ServiceID CheckID Token WriteRequest");

    /// The schema for one operation of `/v1/txn`.
    public static final BodySchema OPERATION = new BodySchema(true)
            .with("KV", strict("Verb Key Value Flags Index Session"))
            .with("Node", strict("Verb").with("Node", node("Meta")))
            .with("Service", strict("Verb Node").with("Service", SERVICE))
            .with("Check", strict("Verb").with("Check", CHECK));

    /// The schema for `/v1/acl`, where Consul ignores unknown fields.
    public static final BodySchema ACL = lenient();

    /// The schema for `/v1/session/create`, where Consul ignores unknown fields.
    public static final BodySchema SESSION = lenient().with("ServiceChecks", lenient());

    /// The schema for `/v1/query`.
    public static final BodySchema QUERY = strict("ID Name Session Token RaftIndex" + INDEXES)
            .with("Template", strict("Type Regexp RemoveEmptyTags"))
            .with("DNS", strict("TTL"))
            .with(
                    "Service",
                    strict("Service OnlyPassing IgnoreCheckIDs Near Tags NodeMeta ServiceMeta")
                            .refusing("Connect", "there is no service mesh")
                            .with("Failover", strict("NearestN Datacenters").with("Targets", strict("Datacenter"))));

    private final boolean isStrict;

    /// The schemas of the accepted fields, by normalized name. This map and `reasons` only change
    /// while the constants are initialized.
    private final Map<String, BodySchema> accepted = new TreeMap<>();

    private final Map<String, String> reasons = new TreeMap<>();

    private BodySchema(boolean isStrict) {
        this.isStrict = isStrict;
    }

    private static BodySchema lenient() {
        return new BodySchema(false).refusing("Namespace Partition", ENTERPRISE);
    }

    /// Returns a schema that rejects unknown fields.
    ///
    /// @param names the accepted fields, separated by spaces
    private static BodySchema strict(String names) {
        var schema = new BodySchema(true)
                .refusing("Namespace Partition", ENTERPRISE)
                .refusing("Peer PeerName SamenessGroup", PEERS);
        for (String name : names.split(" ", -1)) {
            schema.with(name, ANY);
        }
        return schema;
    }

    private static BodySchema service(String names) {
        return strict(names + " ID Kind Tags Address TaggedAddresses Meta Port Ports SocketPath"
                        + " EnableTagOverride Locality Proxy")
                .with("Weights", strict("Passing Warning"))
                .with("Connect", lenient().refusing("SidecarService", "there is no service mesh: leave it out"));
    }

    private static BodySchema node(String names) {
        return strict(names + " ID Node Address Datacenter TaggedAddresses Locality" + INDEXES);
    }

    /// Adds an accepted field.
    ///
    /// @param schema the schema of the object in the field, or of each object if the field is a
    ///     list
    private BodySchema with(String name, BodySchema schema) {
        accepted.put(JsonFields.normalized(name), schema);
        return this;
    }

    private BodySchema refusing(String names, String reason) {
        for (String name : names.split(" ", -1)) {
            reasons.put(JsonFields.normalized(name), reason);
        }
        return this;
    }

    /// Parses the body of a request as a JSON object, and checks it against this schema.
    ///
    /// @throws ApiException if the body is not an object, or has a field that is unknown or not
    ///     supported
    public JsonFields read(ApiCall call) {
        return read(call.parsedBody(), "");
    }

    /// Checks a JSON object against this schema, and returns its fields.
    ///
    /// @param place the path of the object for error messages, or an empty string for the whole
    ///     body
    /// @throws ApiException as [#read(ApiCall)] does
    public JsonFields read(@Nullable JsonNode json, String place) {
        if (json instanceof ObjectNode object) {
            check(object, place.isEmpty() ? "" : place + ".");
        }
        return JsonFields.of(json, place);
    }

    /// Returns whether a value means the same as omitting its field. `{}` does not, because
    /// `"SidecarService": {}` asks for a sidecar.
    static boolean isEmpty(JsonNode value) {
        return value instanceof ArrayNode list
                ? list.isEmpty()
                : !value.isObject() && EMPTY_VALUES.contains(JsonTrees.write(value));
    }

    private void check(ObjectNode object, String place) {
        object.forEachEntry((name, value) -> {
            String normalized = JsonFields.normalized(name);
            BodySchema schema = accepted.get(normalized);
            if (schema != null) {
                schema.checkObjects(value, place + name);
            } else if (!isEmpty(value)
                    && !(SCOPES.contains(normalized) && JsonTrees.write(value).equals("\"default\""))) {
                refuse(normalized, place + name);
            }
        });
    }

    private void checkObjects(JsonNode value, String place) {
        if (value instanceof ObjectNode object) {
            check(object, place + ".");
        } else if (value instanceof ArrayNode list) {
            for (int i = 0; i < list.size(); i++) {
                if (list.get(i) instanceof ObjectNode object) {
                    check(object, place + "[" + i + "].");
                }
            }
        }
    }

    private void refuse(String normalized, String field) {
        String reason = reasons.get(normalized);
        if (reason != null) {
            throw ApiException.badRequest("Request decode failed: " + field + " is not supported: " + reason);
        }
        if (isStrict) {
            throw ApiException.badRequest("Request decode failed: json: unknown field \"" + field
                    + "\": the known fields, in upper or lower case, are " + String.join(", ", accepted.keySet()));
        }
    }
}
