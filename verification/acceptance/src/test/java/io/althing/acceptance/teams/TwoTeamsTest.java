package io.althing.acceptance.teams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.feature.Feature;
import io.althing.platform.feature.Features;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.server.CtlRunner;
import io.althing.store.auth.Team;
import io.althing.store.module.StateMachineModule;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// Sets up two teams with one command each, and runs a real client of every protocol for both.
/// Neither team can read, change, list or starve the other.
@Timeout(600)
@Tag("thorough")
class TwoTeamsTest {

    private static final String PASSWORD = "secret";
    private static final List<String> TEAMS = List.of("shop", "bank");
    private static final List<String> WITH_PORTS = List.of("zookeeper", "consul", "redis", "nacos", "apollo", "seata");
    private static final Path DEMO = Path.of("../../examples/demo/target");

    private static @TempDir Path folder;
    private static TestCluster cluster;
    private static HttpClient http;

    @BeforeAll
    static void addTeams() {
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        cluster = TestCluster.inJvm(1, "--bcrypt-cost=4")
                .withProtocols("zookeeper,consul,dns,kubernetes,apollo,nacos,seata,redis,rocketmq,terraform".split(","))
                .startAll()
                .enableAuthentication(PASSWORD);
        for (String team : TEAMS) {
            String added = ctl("root:" + PASSWORD, "team add " + team + " --stored-bytes 1MB --admin " + team + "-boss")
                    .strip();
            String boss = team + "-boss:" + added.substring(added.lastIndexOf(' ') + 1);
            for (String user : List.of(team + "-orders", team + "-batch")) {
                ctl(boss, "user add " + user + ":" + PASSWORD);
                ctl(boss, "user grant-role " + user + " " + team + ":writer");
            }
        }
    }

    @AfterAll
    static void stop() {
        http.close();
        cluster.close();
    }

    private static String other(String team) {
        return TEAMS.get(1 - TEAMS.indexOf(team));
    }

    private static String login(String team) {
        return team + "-orders:" + PASSWORD;
    }

    private static String ctl(String login, String command) {
        return new CtlRunner()
                .run(List.of((command + " --endpoints " + cluster.url(0) + " --user " + login).split(" ")));
    }

    private static HttpRequest request(int port, String path, String header, String value) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .header(header, value)
                .build();
    }

    private static String get(int port, String path, String team) throws IOException, InterruptedException {
        return http.send(request(port, path, "Authorization", login(team)), BodyHandlers.ofString())
                .body()
                .strip();
    }

    /// Seata's and DNS' clients cannot log in, so these protocols get the role of one team at a
    /// time.
    private static void admit(String protocol, String role) {
        if (cluster.member(0).store().auth().user("anonymous@" + protocol) != null) {
            ctl("root:" + PASSWORD, "user grant-role anonymous@" + protocol + " " + role);
            for (String old : cluster.member(0)
                    .store()
                    .auth()
                    .user("anonymous@" + protocol)
                    .roles()) {
                if (!old.equals(role)) {
                    ctl("root:" + PASSWORD, "user revoke-role anonymous@" + protocol + " " + old);
                }
            }
        } else {
            ctl("root:" + PASSWORD, "auth allow-anonymous " + protocol + " " + role);
        }
    }

    /// The process with the Java clients of one team; see `TeamClients` in the demo's tests.
    private record Clients(String team, Process process) implements AutoCloseable {

        static Clients start(String team) throws IOException, InterruptedException {
            String keys = get(
                    cluster.protocolPort(0, "apollo"),
                    "/openapi/v1/apps/" + team + "-orders/envs/" + team + "/accesskeys",
                    team);
            List<String> options = new ArrayList<>(List.of(
                    "-Dapollo.access-key.secret=" + keys.replaceFirst(".*\"secret\":\"(\\w+)\".*", "$1"),
                    "-Drocketmq.secret="
                            + get(cluster.clientPort(0), "/rocketmq/access-keys/" + team + "-orders", team),
                    "-Dport.rocketmq="
                            + cluster.server(0)
                                    .protocolAddresses("rocketmq")
                                    .getLast()
                                    .getPort(),
                    "-Dport.etcd=" + cluster.clientPort(0),
                    "-cp",
                    String.join(
                            File.pathSeparator,
                            DEMO.resolve("test-classes").toString(),
                            DEMO.resolve("classes").toString(),
                            Files.readString(DEMO.resolve("demo/class-path")).strip())));
            WITH_PORTS.forEach(protocol -> options.add("-Dport." + protocol + "=" + cluster.protocolPort(0, protocol)));
            return new Clients(
                    team,
                    ChildProgram.jdk("java")
                            .arguments(options)
                            .arguments(
                                    "io.althing.example.demo.TeamClients",
                                    team,
                                    other(team),
                                    folder.resolve(team).toString())
                            .shortLived()
                            .errorsTo(folder.resolve(team + ".log"))
                            .startPiped());
        }

        void begin(String step) throws IOException {
            process.outputWriter().write(step + "\n");
            process.outputWriter().flush();
        }

        /// Returns the id of the team's transaction in Seata, if it has one.
        String await() throws IOException {
            for (String line = process.inputReader().readLine();
                    line != null;
                    line = process.inputReader().readLine()) {
                if (line.startsWith("done ")) {
                    return line.substring("done ".length());
                }
            }
            throw new AssertionError("a client of " + team + " has failed:\n"
                    + Files.readString(folder.resolve(team + ".log")).replaceFirst("(?s).*\nFAILED\n", ""));
        }

        String inSeata(String step) throws IOException {
            admit("seata", team + ":writer");
            begin(step);
            return await();
        }

        @Override
        public void close() {
            ChildProgram.kill(process);
        }
    }

    @Test
    void theClientsOfEtcdZooKeeperConsulRedisNacosApolloRocketMqSeataAndDnsStayApart() throws Exception {
        TEAMS.forEach(team -> ctl(login(team), "topic create " + team + "%orders"));
        try (Clients shop = Clients.start("shop");
                Clients bank = Clients.start("bank")) {
            for (String step : List.of("write", "attack", "read")) {
                shop.begin(step);
                bank.begin(step);
                shop.await();
                bank.await();
            }
            String ofShop = shop.inSeata("begin");
            String ofBank = bank.inSeata("begin");
            bank.inSeata("rollback " + ofShop);
            shop.inSeata("rollback " + ofBank);
            shop.inSeata("commit");
            bank.inSeata("commit");
            for (String team : TEAMS) {
                admit("dns", team + ":reader");
                assertThat(List.of(resolve(team + "-web"), resolve(other(team) + "-web")))
                        .containsExactly(Rcode.NOERROR, Rcode.NXDOMAIN);
                checkRows(team, "config", "consul", "messaging", "redis", "registry", "transactions", "zookeeper");
            }
        }
    }

    private static int resolve(String service) throws IOException {
        var resolver = new SimpleResolver(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.protocolPort(0, "dns")));
        resolver.setTCP(true);
        resolver.setTimeout(Duration.ofMinutes(1));
        var question = org.xbill.DNS.Record.newRecord(Name.fromString(service + ".service.consul."), Type.A, DClass.IN);
        return resolver.send(Message.newQuery(question)).getRcode();
    }

    /// Checks that the declarations of these features find rows of the team.
    private static void checkRows(String team, String... features) {
        Set<String> found = new TreeSet<>();
        for (Feature feature : Features.installed()) {
            for (StateMachineModule machine : feature.stateMachines()) {
                for (Table<?, ?> table : ((TypedStateMachine<?>) machine).tables()) {
                    if (cluster.member(0)
                                    .store()
                                    .read(
                                            machine.number(),
                                            keys -> feature.teamRows(machine)
                                                    .scan(table, keys, feature.teamNames(), new Team(team))
                                                    .count())
                            > 0) {
                        found.add(feature.name());
                    }
                }
            }
        }
        assertThat(found).contains(features);
    }

    @Test
    void kubectlStaysInTheNamespacesOfItsTeam() throws IOException {
        Path program = ForeignPrograms.find("kubectl");
        for (String team : TEAMS) {
            Files.writeString(folder.resolve(team + ".kubeconfig"), ctl(login(team), "kubeconfig"));
            kubectl(program, team, "-n " + team + " create configmap settings --from-literal=owner=" + team)
                    .orThrow();
        }
        for (String team : TEAMS) {
            for (String attack : List.of(
                    "-n OTHER get configmap settings",
                    "-n OTHER delete configmap settings",
                    "get configmaps -A",
                    "get namespaces")) {
                assertThat(kubectl(program, team, attack.replace("OTHER", other(team)))
                                .output())
                        .contains("Forbidden");
            }
            assertThat(kubectl(program, team, "-n " + team + " get configmap settings -o jsonpath={.data.owner}")
                            .orThrow())
                    .isEqualTo(team);
            checkRows(team, "kubernetes");
        }
    }

    private static ChildProgram.Result kubectl(Path program, String team, String command) throws IOException {
        return ChildProgram.of(program, command.split(" "))
                .arguments(
                        "--kubeconfig",
                        folder.resolve(team + ".kubeconfig").toString(),
                        "--cache-dir",
                        folder.resolve("kube").toString())
                .run();
    }

    @Test
    void tofuUsesOnlyTheStatesOfItsTeam() throws IOException {
        Path program = ForeignPrograms.find("tofu");
        for (String team : TEAMS) {
            tofu(program, team, team, "init").orThrow();
            tofu(program, team, team, "apply -auto-approve").orThrow();
        }
        for (String team : TEAMS) {
            ChildProgram.Result attack = tofu(program, team, other(team), "output");
            assertThat(attack.exitCode()).as(attack.output()).isOne();
            assertThat(attack.output()).contains("auth");
            assertThat(tofu(program, team, team, "output -raw owner").orThrow()).isEqualTo(team);
            assertThat(ctl(login(team), "state list"))
                    .contains(team + "/network")
                    .doesNotContain(other(team));
            checkRows(team, "stacks");
        }
    }

    /// Runs a command as one team, in the folder and with the state of `owner`.
    private static ChildProgram.Result tofu(Path program, String team, String owner, String command)
            throws IOException {
        Path stack = Files.createDirectories(folder.resolve(owner + "-stack"));
        Files.writeString(
                stack.resolve("main.tf"),
                "terraform {\n backend \"http\" {}\n}\noutput \"owner\" { value = \"" + owner + "\" }\n");
        return ChildProgram.of(program, command.split(" "))
                .in(stack)
                .environment(Map.of(
                        "TF_HTTP_ADDRESS",
                        cluster.url(0) + "/terraform/state/" + owner + "/network",
                        "TF_HTTP_USERNAME",
                        team + "-orders",
                        "TF_HTTP_PASSWORD",
                        PASSWORD,
                        "TF_CLI_CONFIG_FILE",
                        "/dev/null",
                        "TF_INPUT",
                        "0"))
                .run();
    }

    @Test
    void theNativeApiShowsATeamOnlyItsOwnNamesAndAuditRecords() {
        for (String team : TEAMS) {
            ctl(login(team), "id segment " + team + "/visits");
            ctl(login(team), "topic create " + team + "-mails");
        }
        for (String team : TEAMS) {
            assertThatThrownBy(() -> ctl(login(team), "id segment " + other(team) + "/visits"))
                    .hasMessageContaining("denied");
            assertThat(ctl(login(team), "topic list")).contains(team + "-mails").doesNotContain(other(team));
            assertThat(ctl(login(team), "team list")).contains(team).doesNotContain(other(team));
            Polling.await("the refusal is audited", Duration.ofMinutes(1), () -> {
                assertThatThrownBy(() -> ctl(login(team), "get " + other(team) + "/settings"))
                        .hasMessageContaining("denied");
                return ctl(login(team), "audit --action request.refused").contains("KV/Range");
            });
            assertThat(ctl(login(team), "audit --action topic."))
                    .contains(team + "-mails")
                    .doesNotContain(other(team));
            assertThat(ctl(login(team), "audit --limit 0"))
                    .doesNotContain(other(team) + "-orders", other(team) + "-boss");
            checkRows(team, "coordination");
        }
    }

    @Test
    void aTeamAtItsLimitsGainsNothingByASecondUserAndDoesNotSlowTheOther() {
        String large = "x".repeat(600_000);
        ctl(login("shop"), "put shop/large " + large);
        assertThatThrownBy(() -> ctl("shop-batch:" + PASSWORD, "put shop/more " + large))
                .hasMessageContaining("stored-bytes");
        ctl(login("bank"), "put bank/large " + large);

        ctl("root:" + PASSWORD, "limit set team shop --requests-per-second 1");
        try {
            assertThat(flood("shop-orders")).contains(429);
            assertThat(flood("bank-orders")).containsOnly(200);
        } finally {
            ctl("root:" + PASSWORD, "limit remove team shop --requests-per-second");
        }
    }

    private static List<Integer> flood(String user) {
        HttpRequest request = request(
                cluster.protocolPort(0, "consul"), "/v1/catalog/services", "X-Consul-Token", user + ":" + PASSWORD);
        // The first request makes the member remember the password, so that the others do not queue for its check.
        http.sendAsync(request, BodyHandlers.discarding()).join();
        return Stream.generate(() -> http.sendAsync(request, BodyHandlers.discarding())).limit(30).toList().stream()
                .map(response -> response.join().statusCode())
                .toList();
    }
}
