package io.althing.protocol.consul.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.feature.registry.state.model.ServiceInstance;
import io.althing.format.json.JsonTrees;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.protocol.consul.json.NodeJson;
import io.althing.protocol.consul.json.ServiceJson;
import io.althing.protocol.consul.registry.RegistryReader;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the body of a `/v1/txn` request into its operations.
final class TxnBodyParser {
    /// Consul reports an unknown verb like an operation that has failed.
    private static final int UNKNOWN_VERB = 409;

    private final ApiCall call;
    private final NodeJson nodeJson;

    private TxnBodyParser(ApiCall call) {
        this.call = call;
        this.nodeJson = new NodeJson(call.environment().datacenter());
    }

    /// Parses all operations.
    ///
    /// @throws ApiException if the body or one of its operations is not valid
    static List<TransactionStep> parse(ApiCall call) {
        JsonNode body = call.parsedBody();
        if (body == null || !body.isArray()) {
            throw ApiException.badRequest("Failed to parse body: it must be a list of operations");
        }
        List<JsonNode> operations = JsonTrees.asArray(body).valueStream().toList();
        if (operations.size() > ConsulRequest.OPERATIONS_MAX) {
            throw new ApiException(
                    413,
                    "Transaction contains too many operations (" + operations.size() + " > "
                            + ConsulRequest.OPERATIONS_MAX + ")");
        }
        var parser = new TxnBodyParser(call);
        List<TransactionStep> steps = new ArrayList<>();
        for (JsonNode operation : operations) {
            try {
                steps.add(parser.step(BodySchema.OPERATION.read(operation, "[" + steps.size() + "]")));
            } catch (ApiException e) {
                if (e.status() != UNKNOWN_VERB) {
                    throw e;
                }
                steps.add(new TransactionStep.Unknown(e.text()));
            }
        }
        return steps;
    }

    private TransactionStep step(JsonFields operation) {
        JsonFields keys = operation.object("KV");
        JsonFields node = operation.object("Node");
        JsonFields service = operation.object("Service");
        JsonFields check = operation.object("Check");
        if (Stream.of(keys, node, service, check).filter(Objects::nonNull).count() > 1) {
            throw ApiException.badRequest("an operation may have only one of the fields KV, Node, Service and Check");
        }
        if (keys != null) {
            return new TransactionStep.OnKeys(onKeys(keys));
        }
        if (node != null) {
            return onNode(node.text("Verb"), part(node, "Node"));
        }
        if (service != null) {
            return onService(service.text("Verb"), service.text("Node"), part(service, "Service"));
        }
        if (check != null) {
            return onCheck(check.text("Verb"), part(check, "Check"));
        }
        throw ApiException.badRequest("an operation has none of the fields KV, Node, Service and Check");
    }

    private static JsonFields part(JsonFields fields, String name) {
        JsonFields part = fields.object(name);
        if (part == null) {
            throw ApiException.badRequest("an operation has no field " + name);
        }
        return part;
    }

    private static KvOperation onKeys(JsonFields fields) {
        String key = fields.text("Key");
        var verb = verb(fields.text("Verb"));
        boolean isTree = verb == KvOperation.Verb.GET_TREE || verb == KvOperation.Verb.DELETE_TREE;
        if (key.isEmpty() && !isTree) {
            throw ApiException.badRequest("Missing key name");
        }
        String session = fields.text("Session");
        var id = ConsulCommands.id(session);
        if (id == null && !session.isEmpty()) {
            throw ApiException.badRequest("invalid session \"" + session + "\"");
        }
        return new KvOperation(verb, key, value(fields, key), number(fields, "Flags"), number(fields, "Index"), id);
    }

    private static KvOperation.Verb verb(String text) {
        for (var verb : KvOperation.Verb.values()) {
            if (verb.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(text)) {
                return verb;
            }
        }
        throw unknownVerb("KV", text);
    }

    private static ApiException unknownVerb(String type, String verb) {
        return new ApiException(UNKNOWN_VERB, "unknown " + type + " operation \"" + verb + "\"");
    }

    private static Bytes value(JsonFields fields, String key) {
        byte[] value;
        try {
            value = Base64.getDecoder().decode(fields.text("Value"));
        } catch (IllegalArgumentException _) {
            throw ApiException.badRequest("the value of key \"" + key + "\" is not in base64");
        }
        if (value.length > ConsulRequest.VALUE_BYTES_MAX) {
            throw new ApiException(
                    413,
                    "Value for key \"" + key + "\" is too large (" + value.length + " > "
                            + ConsulRequest.VALUE_BYTES_MAX + " bytes)");
        }
        return Bytes.wrap(value);
    }

    /// Parses a field as an unsigned 64-bit number. Returns 0 if the field is missing.
    private static long number(JsonFields fields, String name) {
        JsonNode value = fields.value(name);
        try {
            if (value == null) {
                return 0;
            }
            // The parser has rejected huge exponents, which would make the plain string very long.
            return Long.parseUnsignedLong(
                    value.isNumber() ? value.decimalValue().toPlainString() : value.asText());
        } catch (RuntimeException _) {
            throw ApiException.badRequest(name + " must be a number of at most 64 bits");
        }
    }

    private TransactionStep onNode(String verb, JsonFields fields) {
        String name = fields.text("Node");
        String id = fields.text("ID");
        long index = number(fields, "ModifyIndex");
        RegistryOperation change = switch (verb) {
            case "get" -> null;
            case "set" -> new RegistryOperation.PutNode(NodeJson.parse(fields, "Meta"), RegistryOperation.ANY);
            case "cas" -> new RegistryOperation.PutNode(NodeJson.parse(fields, "Meta"), index);
            case "delete" -> new RegistryOperation.DeleteNode(name, RegistryOperation.ANY);
            case "delete-cas" -> new RegistryOperation.DeleteNode(name, index);
            default -> throw unknownVerb("Node", verb);
        };
        String subject = "node \"" + (name.isEmpty() ? id : name) + "\"";
        return step(change, subject, view -> {
            Registered<Node> node = name.isEmpty() ? view.nodeWithId(id) : view.node(name);
            return node == null
                    ? null
                    : found(RegistryView.nodeName(node.value().name()), "Node", nodeJson.of(node));
        });
    }

    private TransactionStep onService(String verb, String node, JsonFields fields) {
        String given = fields.text("ID");
        var id = new InstanceId(node, given.isEmpty() ? fields.text("Service") : given);
        long index = number(fields, "ModifyIndex");
        RegistryOperation change = switch (verb) {
            case "get" -> null;
            case "set" -> put(fields, node, RegistryOperation.ANY);
            case "cas" -> put(fields, node, index);
            case "delete" -> new RegistryOperation.DeleteInstance(id, RegistryOperation.ANY);
            case "delete-cas" -> new RegistryOperation.DeleteInstance(id, index);
            default -> throw unknownVerb("Service", verb);
        };
        String subject = "service \"" + id.name() + "\" on node \"" + node + "\"";
        return step(change, subject, view -> {
            var instance = view.instance(id);
            return instance == null ? null : found(name(node, instance), "Service", ServiceJson.of(instance));
        });
    }

    private static RegistryOperation put(JsonFields fields, String node, long ifRevision) {
        return new RegistryOperation.PutInstance(
                ServiceJson.parse(fields, node, "Service"), InstanceState.UP, 0, ifRevision);
    }

    private TransactionStep onCheck(String verb, JsonFields fields) {
        var id = new CheckId(fields.text("Node"), fields.text("CheckID"));
        long index = number(fields, "ModifyIndex");
        RegistryOperation change = switch (verb) {
            case "get" -> null;
            case "set" ->
                new RegistryOperation.PutCheck(CheckJson.parseForCatalog(fields, id.node()), RegistryOperation.ANY);
            case "cas" -> new RegistryOperation.PutCheck(CheckJson.parseForCatalog(fields, id.node()), index);
            case "delete" -> new RegistryOperation.DeleteCheck(id, RegistryOperation.ANY);
            case "delete-cas" -> new RegistryOperation.DeleteCheck(id, index);
            default -> throw unknownVerb("Check", verb);
        };
        return step(change, "check \"" + id.name() + "\" on node \"" + id.node() + "\"", view -> {
            var check = view.check(id);
            if (check == null) {
                return null;
            }
            CheckId known = check.value().id();
            var instance =
                    view.instance(new InstanceId(known.node(), check.value().instance()));
            ObjectNode json = CheckJson.of(
                    check,
                    instance == null ? null : instance.value().definition(),
                    RegistryReader.showsSecrets(call, check.value()));
            if (instance == null) {
                json.set("ServiceTags", NullNode.instance);
            }
            return found(name(known.node(), instance), "Check", json);
        });
    }

    /// Returns the key whose read permission is needed: that of the instance's service, or that of
    /// the node if there is no instance.
    private static Bytes name(String node, @Nullable Registered<ServiceInstance> instance) {
        return instance == null
                ? RegistryView.nodeName(node)
                : RegistryView.serviceName(instance.value().definition().service());
    }

    private static TransactionStep.Found found(Bytes name, String field, ObjectNode value) {
        var json = JsonTrees.object();
        json.set(field, value);
        return new TransactionStep.Found(name, json);
    }

    private static TransactionStep step(
            @Nullable RegistryOperation change, String subject, TransactionStep.Result result) {
        boolean isDelete = change instanceof RegistryOperation.DeleteNode
                || change instanceof RegistryOperation.DeleteInstance
                || change instanceof RegistryOperation.DeleteCheck;
        return new TransactionStep.OnRegistry(change, subject, isDelete ? TransactionStep.Result.NONE : result);
    }
}
