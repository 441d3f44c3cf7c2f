package io.althing.feature.registry.service.healthcheck;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.althing.feature.registry.service.healthcheck.probe.CheckRunner;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Check;
import io.althing.feature.registry.state.model.CheckDefinition;
import io.althing.feature.registry.state.model.CheckId;
import io.althing.feature.registry.state.model.CheckKind;
import io.althing.feature.registry.state.model.Health;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Outcome;
import io.althing.platform.CompetingTeams;
import io.althing.platform.ProtocolContext;
import io.althing.platform.SoloMember;
import io.althing.platform.TargetNetworks;
import io.althing.platform.TestOptions;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.auth.Caller;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.MembershipChange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemberChecksTest {
    private static final long OTHER_MEMBER = 8;

    private final SoloMember member = new SoloMember();
    private final ProtocolContext context = new ProtocolContext(member, TestOptions.DEFAULT);
    private final CheckMetrics checkMetrics = new CheckMetrics();
    private final AtomicInteger requests = new AtomicInteger();
    private volatile int status = 200;
    private HttpServer server;

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(status, -1);
            exchange.close();
        });
        server.start();
        var runner =
                new CheckRunner(TargetNetworks.parse("127.0.0.1"), MemberChecks.RUNS_MAX, context.outboundThreads());
        context.provide(CheckProbes.class, runner::run);
        context.provide(CheckMetrics.class, checkMetrics);
        context.controllers().start("registry", List.of(CheckRunnerLease.SPEC, MemberChecks.SPEC));
    }

    @AfterEach
    void stop() throws IOException {
        server.stop(0);
        context.close();
        member.close();
    }

    private void write(Command command) throws Exception {
        var written = new CompletableFuture<Outcome<CommandResult>>();
        member.write(command, written::complete);
        assertThat(written.get(10, TimeUnit.SECONDS)).isInstanceOf(Outcome.Answered.class);
    }

    private void write(RegistryOperation operation) throws Exception {
        write(RegistryRequest.of(operation).command());
    }

    private void register(String name, CheckKind kind, String target) throws Exception {
        register(new CheckId("n", name), kind, target, Health.CRITICAL);
    }

    private void register(CheckId id, CheckKind kind, String target, Health health) throws Exception {
        var node = new Node(id.node(), "", "127.0.0.1", Collections.emptySortedMap(), Collections.emptySortedMap());
        write(new RegistryOperation.PutNode(node, RegistryOperation.ANY));
        var definition = new CheckDefinition(
                kind,
                target,
                Collections.emptySortedMap(),
                Duration.ofSeconds(1),
                Duration.ofSeconds(5),
                1,
                1,
                1,
                Duration.ZERO,
                "");
        var check = new Check(id, id.name(), "", health, "", "", definition);
        write(new RegistryOperation.PutCheck(check, RegistryOperation.ANY));
    }

    private String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    private Check check(String name) {
        return check(new CheckId("n", name));
    }

    private Check check(CheckId id) {
        var view = new RegistryView(member.store().keys(RegistryModule.NUMBER));
        return Objects.requireNonNull(view.check(id)).value();
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    private boolean runs(int checks) {
        var metrics = new PrometheusText();
        checkMetrics.writeMetrics(metrics);
        return metrics.toString().contains("\nalthing_health_checks " + checks + "\n");
    }

    @Test
    void theRegistryLearnsOfChangesOnly() throws Exception {
        register("web", CheckKind.HTTP, url());
        register("forbidden", CheckKind.TCP, "127.0.0.2:1");
        await(() -> check("web").health() == Health.PASSING);
        await(() -> check("forbidden").output().contains("may not connect"));
        long logged = member.logged.get();
        int before = requests.get();
        await(() -> requests.get() >= before + 2);
        assertThat(member.logged.get()).isEqualTo(logged);
        status = 500;
        await(() -> check("web").health() == Health.CRITICAL);
        assertThat(check("web").output()).contains("500");
    }

    @Test
    void aMemberWhoseRegistrationWasLostRegistersAgain() throws Exception {
        long self = member.status().memberId();
        register("web", CheckKind.ALIAS, "n/");
        await(() -> runs(1));
        write(Command.GrantLease.ofSeconds(5, 10));
        write(new RegistryOperation.RunChecks(self, 5));
        write(new Command.RevokeLease(5));
        await(() -> new RegistryView(member.store().keys(RegistryModule.NUMBER))
                .checkRunners()
                .contains(self));
    }

    @Test
    void membersShareTheChecksAndTakeOverThoseOfAFailedOne() throws Exception {
        for (int i = 0; i < 20; i++) {
            register("web" + i, CheckKind.ALIAS, "n/");
        }
        await(() -> runs(20));
        write(Command.GrantLease.ofSeconds(5, 10));
        write(new RegistryOperation.RunChecks(OTHER_MEMBER, 5));
        await(() -> !runs(20));
        assertThat(runs(0)).isFalse();
        write(new Command.RevokeLease(5));
        await(() -> runs(20));
        for (int i = 0; i < 20; i++) {
            write(new RegistryOperation.DeleteCheck(new CheckId("n", "web" + i), RegistryOperation.ANY));
        }
        await(() -> member.store().leaseCount() == 0);
    }

    @Test
    void aMemberRunsTheChecksOfLoopbackOnItsOwnNodeAndNoOthers() throws Exception {
        member.addFailedMember(OTHER_MEMBER, "other", "10.0.0.2");
        write(Command.GrantLease.ofSeconds(5, 10));
        write(new RegistryOperation.RunChecks(OTHER_MEMBER, 5));
        int port = server.getAddress().getPort();
        List<String> hosts = List.of("", "localhost", "LOCALHOST", "127.0.0.1", "127.1.2.3", "[::1]", "0.0.0.0");
        for (String host : hosts) {
            register(new CheckId("other", "at" + host), CheckKind.TCP, host + ":" + port, Health.PASSING);
        }
        for (int i = 0; i < 20; i++) {
            register(new CheckId("solo", "web" + i), CheckKind.HTTP, url(), Health.CRITICAL);
        }
        await(() -> IntStream.range(0, 20)
                .allMatch(i -> check(new CheckId("solo", "web" + i)).health() == Health.PASSING));
        assertThat(runs(20)).isTrue();
        assertThat(hosts)
                .allMatch(host -> check(new CheckId("other", "at" + host)).health() == Health.PASSING);

        write(new Command.RevokeLease(5));

        await(() -> hosts.stream()
                .map(host -> check(new CheckId("other", "at" + host)))
                .allMatch(check ->
                        check.health() == Health.CRITICAL && check.output().contains("other, which is down")));
        assertThat(runs(20)).isTrue();
    }

    @Test
    void aCheckOfLoopbackOnAnotherNodeRunsOnlyWhileAllMembersShareAMachine() throws Exception {
        member.addFailedMember(OTHER_MEMBER, "other", "10.0.0.2");
        register(new CheckId("n", "web"), CheckKind.HTTP, url(), Health.PASSING);
        await(() -> check("web").health() == Health.CRITICAL);
        assertThat(check("web").output()).contains("several machines");
        assertThat(requests).hasValue(0);

        status = 500;
        write(new MembershipChange.Update(OTHER_MEMBER, List.of("http://peer:2")));

        await(() -> check("web").output().contains("500"));
    }

    @Test
    void theHangingChecksOfOneTeamDoNotStopThoseOfAnother() throws Exception {
        register("first", CheckKind.TCP, "127.0.0.2:1");
        CompetingTeams.addTo(member);
        try (var silent = new ServerSocket(0, 2_000, InetAddress.getLoopbackAddress())) {
            for (int i = 0; i < 1_200; i++) {
                registerAs(CompetingTeams.SHOP, "shop-" + i, "http://127.0.0.1:" + silent.getLocalPort());
            }
            await(() -> checkMetrics.runs.sum() >= 1_200);

            registerAs(CompetingTeams.BANK, "bank", url());

            await(() -> check("bank").health() == Health.PASSING);
            assertThat(check("shop-0").output())
                    .as("the first check of shop still hangs")
                    .isEmpty();
        }
    }

    private void registerAs(Caller caller, String name, String target) throws Exception {
        var definition = new CheckDefinition(
                CheckKind.HTTP,
                target,
                Collections.emptySortedMap(),
                Duration.ofSeconds(1),
                Duration.ofMinutes(1),
                1,
                1,
                1,
                Duration.ZERO,
                "");
        var check = new Check(new CheckId("n", name), name, "", Health.CRITICAL, "", "", definition);
        write(RegistryRequest.of(new RegistryOperation.PutCheck(check, RegistryOperation.ANY))
                .command()
                .onBehalfOf(caller));
    }
}
