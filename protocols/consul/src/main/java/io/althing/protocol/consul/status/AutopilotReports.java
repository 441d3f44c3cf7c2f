package io.althing.protocol.consul.status;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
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
        call.environment()
                .member()
                .health(health -> call.run(() -> {
                    var servers = new JsonArray();
                    forEachServer(call, health, (member, server) -> {
                        server.addProperty("SerfStatus", member.isAlive() ? "alive" : "failed");
                        servers.add(server);
                    });
                    JsonObject report = summary(health);
                    report.add("Servers", servers);
                    call.respond(call.json(isHealthy(health) ? 200 : 429, report));
                }));
    }

    /// Responds with the thresholds that [#health] uses. `CleanupDeadServers` is false, because the
    /// cluster never removes a failed member by itself.
    static void configuration(ApiCall call) {
        long timeoutMillis = call.environment().member().status().electionTimeoutMillis();
        var configuration = new JsonObject();
        configuration.addProperty("CleanupDeadServers", false);
        configuration.addProperty("LastContactThreshold", GoDuration.format(Duration.ofMillis(timeoutMillis)));
        configuration.addProperty("MaxTrailingLogs", ClusterHealth.TRAILING_ENTRIES_MAX);
        configuration.addProperty("MinQuorum", 0);
        configuration.addProperty("ServerStabilizationTime", "0s");
        call.respond(configuration);
    }

    static void state(ApiCall call) {
        call.environment()
                .member()
                .health(health -> call.run(() -> {
                    var servers = new JsonObject();
                    var voters = new JsonArray();
                    forEachServer(call, health, (member, server) -> {
                        String role = member.isVoter() ? "voter" : "non-voter";
                        server.addProperty("NodeStatus", member.isAlive() ? "alive" : "failed");
                        server.addProperty("Status", member.id() == health.leaderId() ? "leader" : role);
                        server.addProperty("NodeType", "voter");
                        servers.add(Long.toHexString(member.id()), server);
                        if (member.isVoter()) {
                            voters.add(Long.toHexString(member.id()));
                        }
                    });
                    JsonObject report = summary(health);
                    report.addProperty("Leader", health.leaderId() == 0 ? "" : Long.toHexString(health.leaderId()));
                    report.add("Voters", voters);
                    report.add("Servers", servers);
                    call.respond(report);
                }));
    }

    private static boolean isHealthy(ClusterHealth health) {
        return health.leaderId() != 0 && health.members().stream().allMatch(MemberHealth::isCaughtUp);
    }

    private static JsonObject summary(ClusterHealth health) {
        var summary = new JsonObject();
        summary.addProperty("Healthy", isHealthy(health));
        summary.addProperty("FailureTolerance", health.failureTolerance());
        return summary;
    }

    private static void forEachServer(ApiCall call, ClusterHealth health, BiConsumer<MemberHealth, JsonObject> each) {
        for (MemberView view : call.environment().member().members()) {
            for (MemberHealth member : health.members()) {
                if (member.id() == view.id()) {
                    JsonObject server = OperatorRoutes.server(view, health.leaderId());
                    server.addProperty("LastContact", GoDuration.format(Duration.ofMillis(member.lastContactMillis())));
                    server.addProperty("LastTerm", member.matchIndex() == 0 ? 0 : health.term());
                    server.addProperty("LastIndex", member.matchIndex());
                    server.addProperty("Healthy", member.isCaughtUp());
                    each.accept(member, server);
                }
            }
        }
    }
}
