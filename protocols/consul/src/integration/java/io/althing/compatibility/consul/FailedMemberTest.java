package io.althing.compatibility.consul;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.node.ClusterHealth;
import io.althing.store.command.Command;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// What Consul's clients see of three members before, while and after one of them is down. The
/// leader does not serve Consul's API. Tests of a higher order belong to a later phase.
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FailedMemberTest {
    private static final int LEADER = 0;
    private static final int SURVIVOR = 1;
    private static final int VICTIM = 2;
    private static final String AUTOPILOT = "operator/autopilot/health";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /// Longer than the time after which a silent member has failed.
    private static final Duration LONG_FAULT = Duration.ofSeconds(13);

    private static TestCluster cluster;
    private static String victim;
    private static String survivorSession;

    @BeforeAll
    static void start() {
        List<String> flags = List.of(
                "--protocols=consul,dns",
                "--consul-listen-urls=tcp://127.0.0.1:0",
                "--dns-listen-udp=udp://127.0.0.1:0",
                "--dns-listen-tcp=tcp://127.0.0.1:0");
        cluster = TestCluster.start(3, member -> member == LEADER ? List.of() : flags);
        victim = cluster.member(VICTIM).status().name();
        await("the member without the protocol leads", () -> {
            cluster.member(cluster.leader())
                    .transferLeadership(cluster.member(LEADER).status().memberId());
            return cluster.leader() == LEADER;
        });
    }

    @AfterAll
    static void stop() {
        HTTP.shutdownNow();
        cluster.close();
    }

    private static void await(String what, BooleanSupplier condition) {
        Polling.await(what, Duration.ofSeconds(60), condition);
    }

    private static HttpResponse<String> send(int member, String method, String path, String body) {
        var uri = URI.create("http://127.0.0.1:" + cluster.protocolPort(member, "consul") + "/v1/" + path);
        var request = HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.ofString(body));
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static int put(int member, String path, String body) {
        return send(member, "PUT", path, body).statusCode();
    }

    private static JsonElement get(String path) {
        return JsonParser.parseString(send(SURVIVOR, "GET", path, "").body());
    }

    private static List<JsonObject> objects(JsonElement array) {
        return array.getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static JsonObject ofVictim(JsonElement array) {
        return objects(array).stream()
                .filter(each -> each.get("Name").getAsString().equals(victim))
                .findFirst()
                .orElseThrow();
    }

    private static int passing(String service) {
        return objects(get("health/service/" + service + "?passing")).size();
    }

    private static int inDns(String service) throws IOException {
        var resolver = new SimpleResolver(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.protocolPort(SURVIVOR, "dns")));
        resolver.setTCP(true);
        var question = Record.newRecord(Name.fromString(service + ".service.consul."), Type.SRV, DClass.IN);
        return resolver.send(Message.newQuery(question))
                .getSection(Section.ANSWER)
                .size();
    }

    /// Returns the id of a new session without a TTL that holds the key.
    private static String lock(int member, String key) {
        var created = send(member, "PUT", "session/create", "{}");
        assertThat(created.statusCode()).as(created.body()).isEqualTo(200);
        String id = JsonParser.parseString(created.body())
                .getAsJsonObject()
                .get("ID")
                .getAsString();
        assertThat(send(member, "PUT", "kv/" + key + "?acquire=" + id, "").body())
                .isEqualTo("true");
        return id;
    }

    private static void stopVictim() {
        cluster.stop(VICTIM);
        await("the failure tolerance is used up", () -> failureTolerance() == 0);
    }

    private static int failureTolerance() {
        return get(AUTOPILOT).getAsJsonObject().get("FailureTolerance").getAsInt();
    }

    /// Blocks the member's apply thread, on which the callbacks of writes run.
    private static void stallApply(int member, CompletableFuture<Void> until) {
        var stalled = new CompletableFuture<String>();
        cluster.member(member).write(new Command.RevokeLease(1), _ -> {
            stalled.complete(Thread.currentThread().getName());
            until.join();
        });
        assertThat(stalled.join()).startsWith("apply-");
    }

    private static Duration silenceOfVictim() {
        var health = new CompletableFuture<ClusterHealth>();
        cluster.member(SURVIVOR).health(health::complete);
        return Duration.ofMillis(health.join().members().stream()
                .filter(member -> !member.isAlive())
                .mapToLong(ClusterHealth.MemberHealth::lastContactMillis)
                .max()
                .orElse(0));
    }

    private static boolean isLocked(String key) {
        return objects(get("kv/" + key)).getFirst().has("Session");
    }

    @Test
    @Order(0)
    void dnsKnowsTheServiceConsulBeforeTheFirstHttpRequest() throws IOException {
        assertThat(inDns("consul")).isPositive();
    }

    @Test
    @Order(1)
    void aMemberIsListedBeforeItHasAClient() {
        await("both members with the protocol are listed", () -> passing("consul") == 2);
        await("all members are healthy", () -> failureTolerance() == 1);
        JsonObject stats = get("agent/self").getAsJsonObject().getAsJsonObject("Stats");
        assertThat(stats.getAsJsonObject("consul").get("leader_addr")).isEqualTo(get("status/leader"));
    }

    @Test
    @Order(2)
    void idsBelongToTheMemberAtWhichTheyWereRegistered() {
        put(
                VICTIM,
                "agent/service/register",
                "{\"Name\": \"web\", \"Check\": {\"TTL\": \"1h\", \"Status\": \"passing\"}}");

        for (String path : List.of(
                "service/deregister/web",
                "service/maintenance/web?enable=true",
                "check/deregister/service:web",
                "check/fail/service:web")) {
            assertThat(put(SURVIVOR, "agent/" + path, "")).as(path).isEqualTo(404);
        }
        assertThat(passing("web")).isEqualTo(1);
    }

    @Test
    @Order(3)
    void aSessionEndsWithItsMemberAndNotWithAStallOfApply() {
        survivorSession = lock(SURVIVOR, "kept");
        lock(VICTIM, "lost");

        cluster.stop(VICTIM);
        var stall = new CompletableFuture<Void>();
        try {
            stallApply(LEADER, stall);
            stallApply(SURVIVOR, stall);
            await("the stall is long enough", () -> silenceOfVictim().compareTo(LONG_FAULT) > 0);
        } finally {
            stall.complete(null);
        }

        await("the lock is free", () -> !isLocked("lost"));
        assertThat(isLocked("kept")).isTrue();
    }

    @Test
    @Order(4)
    void autopilotAndTheListOfMembersReportTheFailure() {
        stopVictim();

        assertThat(send(SURVIVOR, "GET", AUTOPILOT, "").statusCode()).isEqualTo(429);
        JsonObject server = ofVictim(get(AUTOPILOT).getAsJsonObject().get("Servers"));
        assertThat(server.get("Healthy").getAsBoolean()).isFalse();
        assertThat(server.get("SerfStatus").getAsString()).isEqualTo("failed");
        JsonObject state = get("operator/autopilot/state").getAsJsonObject();
        assertThat(state.get("Healthy").getAsBoolean()).isFalse();
        assertThat(state.getAsJsonArray("Voters")).hasSize(3);
        assertThat(objects(get("agent/members")))
                .extracting(member -> member.get("Status").getAsInt())
                .containsExactlyInAnyOrder(1, 1, 4);
    }

    @Test
    @Order(4)
    void consulsProgramListsTheMemberAsFailed() throws IOException {
        String consul = ForeignPrograms.find("consul").toString();
        stopVictim();

        ChildProgram members =
                ChildProgram.of(consul, "members", "-http-addr=127.0.0.1:" + cluster.protocolPort(SURVIVOR, "consul"));
        assertThat(members.run().output()).containsPattern(victim + " +\\S+ +failed");
    }

    @Test
    @Order(4)
    void theServiceConsulLosesTheMemberAndOtherServicesStay() throws IOException {
        stopVictim();
        await("the member is critical", () -> passing("consul") == 1);

        assertThat(objects(get("health/state/critical")))
                .extracting(check -> check.get("CheckID").getAsString())
                .containsExactly("serfHealth");
        assertThat(inDns("consul")).isEqualTo(1);
        assertThat(passing("web")).isEqualTo(1);
        assertThat(inDns("web")).isEqualTo(1);
    }

    @Test
    @Order(5)
    void onlyReportsOfHealthContinueAtAnotherMember() {
        stopVictim();

        assertThat(put(SURVIVOR, "agent/service/deregister/web", "")).isEqualTo(404);
        assertThat(put(SURVIVOR, "agent/check/fail/service:web", "")).isEqualTo(200);
        assertThat(passing("web")).isZero();
    }

    @Test
    @Order(6)
    void theMemberIsHealthyAgainAfterItsStart() {
        cluster.restart(VICTIM);

        await("the member is passing", () -> passing("consul") == 2);
        await("autopilot is healthy", () -> send(SURVIVOR, "GET", AUTOPILOT, "").statusCode() == 200);
        assertThat(ofVictim(get("agent/members")).get("Status").getAsInt()).isEqualTo(1);
        assertThat(objects(get("session/info/" + survivorSession))).hasSize(1);
    }

    @Test
    @Order(7)
    void sessionsSurviveALostMajorityAndARestartOfAllMembers() {
        lock(VICTIM, "kept-too");

        cluster.pause(LEADER);
        cluster.pause(VICTIM);
        await(
                "the majority is lost for long enough",
                () -> cluster.member(SURVIVOR).sinceLeaderContact().compareTo(LONG_FAULT) > 0);
        cluster.resume(LEADER);
        cluster.resume(VICTIM);
        await("all members are healthy", () -> failureTolerance() == 1);
        List.of(LEADER, SURVIVOR, VICTIM).forEach(cluster::stop);
        List.of(LEADER, SURVIVOR, VICTIM).forEach(cluster::restart);
        await("all members are healthy", () -> failureTolerance() == 1);

        assertThat(isLocked("kept")).isTrue();
        assertThat(isLocked("kept-too")).isTrue();
    }

    @Test
    @Order(8)
    void aStaleReadTellsHowLongTheLeaderHasBeenSilent() {
        cluster.cut(SURVIVOR);

        await(
                "the last contact is a second ago",
                () -> send(SURVIVOR, "GET", "kv/kept?stale", "")
                                .headers()
                                .firstValueAsLong("X-Consul-LastContact")
                                .orElseThrow()
                        >= 1_000);
    }
}
