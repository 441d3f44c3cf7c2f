package io.althing.cli.migrate.consul;

import static io.althing.cli.migrate.JsonServer.text;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.cli.command.Argument;
import io.althing.cli.command.PermanenceOption;
import io.althing.cli.migrate.Inventory;
import io.althing.cli.migrate.JsonServer;
import io.althing.cli.migrate.MigrateCommand;
import io.althing.cli.migrate.TargetPort;
import io.althing.client.Althing;
import io.althing.format.json.JsonTrees;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The command `migrate from consul`. It copies keys, prepared queries, external services and ACLs.
public final class ConsulMigration extends MigrateCommand {
    /// The fields of a check's definition that say what is checked.
    private static final String[] CHECK_TARGETS = {
        "HTTP", "TCP", "UDP", "GRPC", "H2PING", "ScriptArgs", "OSService", "AliasNode", "AliasService"
    };

    private final TargetPort targetPort = include(new TargetPort(commonOptions, "consul", "http", 8500));
    private final PermanenceOption permanence = include(new PermanenceOption());
    private final Argument<Boolean> isWithoutAcls = flag("--without-acls", "leave policies, roles and tokens out");

    public ConsulMigration() {
        super(
                "consul",
                "URL",
                "a file of `consul snapshot save` or `consul kv export`",
                "Copy the prepared queries, external services and ACLs of Consul, and from a file its keys. Its"
                        + " management token is read from $ALTHING_FROM_PASSWORD.");
    }

    private ConsulHttp connect(URI address, String token) throws IOException {
        var client = new ConsulHttp(new JsonServer(targetPort, address.toString(), commonOptions.timeout()), token);
        closeAtEnd(client::close);
        client.requireAccess();
        return client;
    }

    @Override
    protected void readFile(Path file, Althing althing, Inventory inventory) throws IOException {
        add(ConsulFiles.read(file, inventory, this::requireConsentToExport), inventory);
    }

    private void requireConsentToExport() {
        if (!isComparing()) {
            permanence.require("an export does not show which keys a session will delete, such as leader keys: use a"
                    + " file of `consul snapshot save`, or `ctl migrate follow`");
        }
    }

    @Override
    protected void readRunning(String address, Althing althing, Inventory inventory) throws IOException {
        URI uri = targetPort.source(address);
        var data = new ConsulData();
        try {
            ConsulHttp source = connect(uri, sourcePassword());
            if (source.hasAcls()) {
                readAcls(source, data, inventory);
            }
            inventory.mention("keys", "`ctl migrate follow consul` copies the keys of a running Consul");
            data.queries().addAll(source.list("query"));
            for (ObjectNode node : source.list("catalog/nodes")) {
                data.registrations().addAll(source.registrationsOf(text(node, "Node")));
            }
        } catch (IllegalStateException e) {
            throw new IOException(uri + " does not respond as Consul does: check --from", e);
        }
        add(data, inventory);
    }

    /// Reads the policies, roles and tokens. It runs even with `--without-acls`, in order to fail
    /// for a token with too few permissions, from which Consul would silently hide keys.
    private static void readAcls(ConsulHttp source, ConsulData data, Inventory inventory) throws IOException {
        for (ObjectNode policy : source.list("acl/policies")) {
            if (source.get("acl/policy/" + text(policy, "ID")) instanceof ObjectNode whole) {
                data.policies().add(whole);
            }
        }
        data.roles().addAll(source.list("acl/roles"));
        for (ObjectNode token : source.list("acl/tokens")) {
            if (source.get("acl/token/" + text(token, "AccessorID")) instanceof ObjectNode whole) {
                data.tokens().add(whole);
            }
        }
        if (data.tokens().stream().anyMatch(token -> text(token, "SecretID").equals("<hidden>"))) {
            throw new IOException(
                    "Consul hides secrets from this token: give a management token in $ALTHING_FROM_PASSWORD");
        }
        source.list("acl/auth-methods").forEach(method -> omitAuthMethod(method, inventory));
    }

    static void omitAuthMethod(ObjectNode method, Inventory inventory) {
        inventory.omit("auth methods and binding rules", text(method, "Name"), "give their clients tokens");
    }

    private void add(ConsulData data, Inventory inventory) throws IOException {
        ConsulHttp target = connect(
                targetPort.uri(),
                commonOptions.user().isEmpty() ? "" : commonOptions.userName() + ":" + commonOptions.password());
        if (target.isOtherThanAlthing()) {
            throw targetPort.notAMember();
        }
        if (!data.tokens().isEmpty() && isWithoutAcls.get()) {
            inventory.mention("policies, roles and tokens", "--without-acls leaves them out");
        } else if (!data.tokens().isEmpty()) {
            if (!target.hasAcls()) {
                throw new IOException("Consul has ACL tokens, and the cluster's authentication is off: run `ctl auth"
                        + " enable` and give --user root, or give --without-acls");
            }
            AclPart.of(data, target, inventory).forEach(inventory::add);
            AclPart.reportOtherTokens(data, target, inventory);
            inventory.mention(
                    "default_policy = allow and the default tokens of agents",
                    "what no rule allows is denied: give the anonymous token a policy");
        }
        inventory.add(ConsulParts.keys(keys(data, inventory), target));
        inventory.add(ConsulParts.queries(queries(data, inventory), target));
        inventory.add(ConsulParts.registrations(external(data, inventory), target));
        inventory.mention(
                "indexes of keys and IDs of prepared queries", "clients must read again, and call queries by name");
        inventory.mention("intentions, configuration entries and certificates", "there is no service mesh");
    }

    private static List<ObjectNode> keys(ConsulData data, Inventory inventory) {
        for (ObjectNode session : data.sessions()) {
            inventory.mention(
                    "sessions and their locks",
                    text(session, "Name") + " on " + text(session, "Node"),
                    "clients acquire them again");
        }
        Predicate<ObjectNode> outlivesItsSession = data.outlivesItsSession();
        List<ObjectNode> moved = new ArrayList<>();
        for (ObjectNode key : data.keys()) {
            if (text(key, "Key").startsWith("/")) {
                inventory.omit("keys that begin with a slash", text(key, "Key"), "rename them first");
            } else if (ConsulData.isGarbled(text(key, "Key"))) {
                inventory.omit("keys whose names are not UTF-8", text(key, "Key"), "rename them first");
            } else if (!outlivesItsSession.test(key)) {
                inventory.omit(
                        "keys that are deleted with their session", text(key, "Key"), "their clients write them again");
            } else {
                moved.add(ConsulParts.key(key));
            }
        }
        return moved;
    }

    private static List<ObjectNode> queries(ConsulData data, Inventory inventory) {
        List<ObjectNode> moved = new ArrayList<>();
        for (ObjectNode query : data.queries()) {
            if (!ConsulParts.isNamed(query) || !text(query, "Session").isEmpty()) {
                inventory.omit(
                        "queries with a session or without a name", text(query, "ID"), "clients create them again");
                continue;
            }
            if (text(JsonServer.field(query, "Service"), "Connect").equals("true")) {
                inventory.omit("queries for the service mesh", text(query, "Name"), "there is no service mesh");
                continue;
            }
            if (!text(query, "Token").isEmpty()) {
                inventory.omit(
                        "tokens in prepared queries", text(query, "Name"), "a query has the permissions of its caller");
            }
            moved.add(ConsulParts.query(query));
        }
        return moved;
    }

    /// Returns the node and the ID of the service that a registration describes or checks.
    private static List<String> instanceOf(ObjectNode registration) {
        return List.of(
                text(registration, "Node"),
                registration.get("Service") instanceof ObjectNode service
                        ? text(service, "ID")
                        : text(JsonServer.field(registration, "Check"), "ServiceID"));
    }

    /// Returns the registrations of external nodes, which have no agent. Agents' registrations are
    /// not copied, because no agent would check or remove them in the cluster.
    private static List<ObjectNode> external(ConsulData data, Inventory inventory) {
        Set<String> ofAgents = data.registrations().stream()
                .filter(each -> each.get("Check") instanceof ObjectNode check
                        && text(check, "CheckID").equals("serfHealth"))
                .map(each -> text(each, "Node"))
                .collect(Collectors.toSet());
        Set<List<String>> ofMesh = data.registrations().stream()
                .filter(each -> !text(JsonServer.field(each, "Service"), "Kind").isEmpty())
                .map(ConsulMigration::instanceOf)
                .collect(Collectors.toSet());
        Set<List<String>> refused = data.registrations().stream()
                .filter(each -> each.get("Service") instanceof ObjectNode && !ConsulParts.hasValidNames(each))
                .map(ConsulMigration::instanceOf)
                .collect(Collectors.toSet());
        List<ObjectNode> moved = new ArrayList<>();
        for (ObjectNode each : data.registrations()) {
            String node = text(each, "Node");
            ObjectNode service = each.get("Service") instanceof ObjectNode given ? given : JsonTrees.object();
            boolean isExternal =
                    !ofAgents.contains(node) && text(each, "PeerName").isEmpty() && !ofMesh.contains(instanceOf(each));
            if (isExternal && (!ConsulParts.hasValidNames(each) || refused.contains(instanceOf(each)))) {
                inventory.omit(
                        "nodes, services and checks with names that the cluster refuses",
                        ConsulParts.nameOf(each),
                        "a name or ID may have 255 characters and no control characters: rename them first");
            } else if (isExternal) {
                moved.add(ConsulParts.registration(each));
                if (each.get("Check") instanceof ObjectNode check
                        && check.get("Definition") instanceof ObjectNode definition
                        && !ConsulData.pick(definition, CHECK_TARGETS).isEmpty()) {
                    inventory.omit(
                            "definitions of external checks",
                            text(check, "CheckID"),
                            "they keep their last status until you register them again");
                }
            } else if (!service.isEmpty() && !text(service, "Service").equals("consul")) {
                inventory.omit(
                        "services of agents and of the mesh",
                        text(service, "ID") + " on " + node,
                        "applications register again, and `althing agent --config-dir` reads the agents' files");
            }
        }
        return moved;
    }
}
