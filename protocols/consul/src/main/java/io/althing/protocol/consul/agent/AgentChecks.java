package io.althing.protocol.consul.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.MemberCheck;
import io.althing.format.json.JsonTrees;
import io.althing.node.Outcome;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.UseType;
import io.althing.protocol.consul.filter.Filter;
import io.althing.protocol.consul.http.ApiCall;
import io.althing.protocol.consul.http.ApiException;
import io.althing.protocol.consul.http.ApiRoute;
import io.althing.protocol.consul.http.JsonFields;
import io.althing.protocol.consul.json.BodySchema;
import io.althing.protocol.consul.json.CheckJson;
import io.althing.protocol.consul.json.HealthText;
import io.althing.protocol.consul.registry.RegistryChanges;
import io.althing.protocol.consul.registry.RegistryProposer;
import io.althing.protocol.consul.registry.RegistryReader;
import io.althing.protocol.consul.registry.Scope;
import io.althing.store.data.Bytes;
import java.util.List;

/// The routes that list, register and update the health checks on the agent's node.
final class AgentChecks {

    private AgentChecks() {}

    static List<ApiRoute> routes() {
        return List.of(
                ApiRoute.filtered("/v1/agent/checks", AgentChecks::list),
                ApiRoute.put("/v1/agent/check/register", AgentChecks::register),
                ApiRoute.put("/v1/agent/check/deregister/{*}", AgentChecks::deregister),
                ApiRoute.renewal(
                        "/v1/agent/check/pass/{*}", call -> report(call, Health.PASSING, call.parameter("note"))),
                ApiRoute.renewal(
                        "/v1/agent/check/warn/{*}", call -> report(call, Health.WARNING, call.parameter("note"))),
                ApiRoute.put("/v1/agent/check/fail/{*}", call -> report(call, Health.CRITICAL, call.parameter("note"))),
                ApiRoute.renewal("/v1/agent/check/update/{*}", AgentChecks::update),
                ApiRoute.put("/v1/agent/maintenance", AgentChecks::setMaintenance));
    }

    private static void list(ApiCall call) {
        Filter filter = Filter.of(call);
        String node = call.agentNode();
        RegistryReader.answer(call, Scope.node(node), reader -> {
            var checks = JsonTrees.object();
            for (JsonNode check : reader.visibleChecks(reader.checksOn(node, false), null)) {
                String id = check.get("CheckID").asText();
                if (!id.equals(MemberCheck.NAME)) {
                    checks.set(id, check);
                }
            }
            return filter.applyToValues(checks);
        });
    }

    private static void register(ApiCall call) {
        JsonFields fields = BodySchema.AGENT_CHECK.read(call);
        String instance = fields.text("ServiceID");
        Check check = CheckJson.parseForAgent(
                fields, call.agentNode(), instance, instance, fields.text("Name"), call.otherAgent());
        RegistryChanges.read(call, changes -> {
            changes.putKeepingHealth(check);
            changes.write(call::respondOk);
        });
    }

    private static void deregister(ApiCall call) {
        var check = new CheckId(call.agentNode(), call.part(0));
        var operation = new RegistryOperation.DeleteCheck(check, RegistryOperation.ANY);
        RegistryProposer.write(call, List.of(operation), call::respondOk);
    }

    private static void setMaintenance(ApiCall call) {
        var check = new CheckId(call.agentNode(), CheckJson.NODE_MAINTENANCE);
        MaintenanceMode.set(call, MaintenanceMode.isEnabled(call), check, "", "Node Maintenance Mode");
    }

    private static void update(ApiCall call) {
        JsonFields fields = BodySchema.CHECK_UPDATE.read(call);
        report(call, HealthText.parse(fields.text("Status")), fields.text("Output"));
    }

    /// Records the health that a client reports for a check. Most reports are heartbeats that
    /// change neither the health nor the output. These only renew the check's lease, and need no
    /// log entry.
    private static void report(ApiCall call, Health health, String text) {
        AgentNodes.findReportedCheck(call, call.part(0), (view, id) -> {
            var known = view.check(id);
            int outputMax = known == null
                    ? CheckDefinition.OUTPUT_BYTES_MAX
                    : known.value().definition().outputBytesMax();
            String output = text.substring(0, Math.min(text.length(), outputMax));
            var operation = new RegistryOperation.ReportHealth(id, health, output);
            RegistryProposer.checkPermission(call, RegistryRequest.of(operation));
            if (known != null) {
                requireReported(known.value());
                reportHold(call, view, known.value());
            }
            boolean isHeartbeat = known != null
                    && known.value().health() == health
                    && known.value().output().equals(output)
                    && view.ttlLease(id) != 0;
            if (isHeartbeat) {
                renew(call, view.ttlLease(id), operation);
            } else {
                RegistryProposer.write(call, List.of(operation), call::respondOk);
            }
        });
    }

    /// A provider registers only once, so its heartbeats show that it still holds the service.
    private static void reportHold(ApiCall call, RegistryView view, Check check) {
        var instance = check.instance().isEmpty()
                ? null
                : view.instance(new InstanceId(check.id().node(), check.instance()));
        if (instance != null) {
            Bytes service = Bytes.utf8(instance.value().definition().service());
            call.activity().uses(UseType.HOLD, NameKind.SERVICE, service, false);
        }
    }

    private static void requireReported(Check check) {
        CheckKind kind = check.definition().kind();
        boolean isRunByAgent = !check.definition().agent().isEmpty();
        if (kind != CheckKind.TTL && kind != CheckKind.REPORTED && !isRunByAgent) {
            throw ApiException.badRequest("CheckID \"" + check.id().name()
                    + "\" does not have associated TTL: its health cannot be reported, because its type is " + kind);
        }
    }

    private static void renew(ApiCall call, long lease, RegistryOperation.ReportHealth operation) {
        call.member()
                .keepAlive(
                        lease,
                        outcome -> call.run(() -> {
                            if (outcome instanceof Outcome.Answered<Long>(var ttlSeconds) && ttlSeconds > 0) {
                                call.respondOk();
                            } else {
                                // The lease has just expired or could not be renewed, so write the check's health
                                // to the log instead.
                                RegistryProposer.write(call, List.of(operation), call::respondOk);
                            }
                        }));
    }
}
