package io.althing.protocol.consul.status;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.format.json.JsonTrees;
import io.althing.node.ClusterHealth;
import io.althing.node.ClusterHealth.MemberHealth;
import io.althing.node.Member.MemberView;
import io.althing.platform.settings.GoDuration;
import io.althing.protocol.consul.http.ApiCall;
import java.time.Duration;
import java.util.function.BiConsumer;

/// Reports the health of the members in the format of Consul's autopilot. Tools for rolling
/// restarts only restart the next server while `FailureTolerance` is above 0.
final class AutopilotReports {
    private AutopilotReports() {}

    static void health(ApiCall call) {
        call.member()
                .health(health -> call.run(() -> {
                    var servers = JsonTrees.array();
                    forEachServer(call, health, (member, server) -> {
                        server.put("SerfStatus", member.isAlive() ? "alive" : "failed");
                        servers.add(server);
                    });
                    ObjectNode report = summary(health);
                    report.set("Servers", servers);
                    call.respond(call.json(isHealthy(health) ? 200 : 429, report));
                }));
    }

    /// Responds with the thresholds that [#health] uses. `CleanupDeadServers` is false, because the
    /// cluster never removes a failed member by itself.
    static void configuration(ApiCall call) {
        long timeoutMillis = call.member().status().electionTimeoutMillis();
        call.respond(JsonTrees.object()
                .put("CleanupDeadServers", false)
                .put("LastContactThreshold", GoDuration.format(Duration.ofMillis(timeoutMillis)))
                .put("MaxTrailingLogs", ClusterHealth.TRAILING_ENTRIES_MAX)
                .put("MinQuorum", 0)
                .put("ServerStabilizationTime", "0s"));
    }

    static void state(ApiCall call) {
        call.member()
                .health(health -> call.run(() -> {
                    var servers = JsonTrees.object();
                    var voters = JsonTrees.array();
                    forEachServer(call, health, (member, server) -> {
                        String role = member.isVoter() ? "voter" : "non-voter";
                        server.put("NodeStatus", member.isAlive() ? "alive" : "failed");
                        server.put("Status", member.id() == health.leaderId() ? "leader" : role);
                        server.put("NodeType", "voter");
                        servers.set(Long.toHexString(member.id()), server);
                        if (member.isVoter()) {
                            voters.add(Long.toHexString(member.id()));
                        }
                    });
                    ObjectNode report = summary(health);
                    report.put("Leader", health.leaderId() == 0 ? "" : Long.toHexString(health.leaderId()));
                    report.set("Voters", voters);
                    report.set("Servers", servers);
                    call.respond(report);
                }));
    }

    private static boolean isHealthy(ClusterHealth health) {
        return health.leaderId() != 0 && health.members().stream().allMatch(MemberHealth::isCaughtUp);
    }

    private static ObjectNode summary(ClusterHealth health) {
        return JsonTrees.object().put("Healthy", isHealthy(health)).put("FailureTolerance", health.failureTolerance());
    }

    private static void forEachServer(ApiCall call, ClusterHealth health, BiConsumer<MemberHealth, ObjectNode> each) {
        for (MemberView view : call.member().members()) {
            for (MemberHealth member : health.members()) {
                if (member.id() == view.id()) {
                    ObjectNode server = OperatorRoutes.server(view, health.leaderId());
                    server.put("LastContact", GoDuration.format(Duration.ofMillis(member.lastContactMillis())));
                    server.put("LastTerm", member.matchIndex() == 0 ? 0 : health.term());
                    server.put("LastIndex", member.matchIndex());
                    server.put("Healthy", member.isCaughtUp());
                    each.accept(member, server);
                }
            }
        }
    }
}
