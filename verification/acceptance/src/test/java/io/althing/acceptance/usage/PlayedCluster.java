package io.althing.acceptance.usage;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.reach.client.ClientKind;
import io.althing.acceptance.reach.client.DownloadedClients;
import io.althing.acceptance.usage.client.ActivityProgram;
import io.althing.acceptance.usage.client.Player;
import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.admin.Permission;
import io.althing.client.kv.Keys;
import io.althing.client.messaging.TopicSettings;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Three members with all protocols and the teams `shop` and `bank`, and a process with the real
/// clients of the team `shop`. The clients use the members 1 and 2. The views are read at member 0,
/// which serves no client, so every row must come from another member.
final class PlayedCluster implements AutoCloseable {
    private static final Path SOURCES = Path.of("src/test/resources/io/althing/acceptance/usage/downloaded");
    private static final List<String> PORTS = List.of(
            "zookeeper",
            "consul",
            "dns",
            "kubernetes",
            "apollo",
            "nacos",
            "seata",
            "redis",
            "rocketmq",
            "rocketmq-classic-listen-urls");

    /// How long a check is repeated. After the first check has failed for good, the others are not
    /// repeated, so that a missing report does not take hours to fail.
    private static Duration patience = Duration.ofSeconds(Long.getLong("views.seconds", 120));

    private final Path folder;
    private final TestCluster members = TestCluster.inJvm(3, "--bcrypt-cost=4")
            // Every request is slow, so that the list of slow requests does not depend on the machine.
            .withFlags("--warning-unary-request-duration=0s", "--kubernetes-controllers=none", "--warm-up=0")
            .withProtocols("all")
            .withoutProtocolsAt(0);
    private final Map<String, Althing> viewers = new HashMap<>();
    private @Nullable Process clients;

    PlayedCluster(Path folder) {
        this.folder = folder;
    }

    /// Starts the members and the clients, and returns when each client has played its activity.
    void start() throws Exception {
        var preparation = new FutureTask<Boolean>(() -> {
            DownloadedClients.prepare(
                    folder,
                    ExpectedViews.clients(),
                    each -> SOURCES.resolve(ActivityProgram.classNameOf(each) + ".java"));
            return true;
        });
        Thread.ofPlatform().daemon().start(preparation);
        members.startAll().enableAuthentication(Player.PASSWORD);
        awaitFollowers();
        List<String> settings = addTeams(as("root"));
        for (int member = 1; member < members.size(); member++) {
            settings.add("client@" + member + "=" + members.clientPort(member));
            for (String port : PORTS) {
                settings.add(port + "@" + member + "=" + members.protocolPort(member, port));
            }
        }
        // Some protocols check a login against the member's own state.
        awaitFollowers();
        preparation.get();
        clients = ChildProgram.smallJvm(ActivityProgram.class.getName())
                .jvmOptions("-Xmx512m", "-Duser.home=" + folder, "--add-opens=java.base/java.lang=ALL-UNNAMED")
                .arguments(folder.toString())
                .arguments(ExpectedViews.clients().stream().map(ClientKind::id).collect(Collectors.joining(",")))
                .arguments(settings)
                .withoutEnvironment(name -> name.matches("(?i)(https?|all)_proxy"))
                .errorsTo(folder.resolve("log"))
                .startPiped();
        run(ActivityProgram.PLAY);
    }

    /// Waits until each member has applied what any member has applied now.
    private void awaitFollowers() {
        long index = appliedIndexes().max().orElseThrow();
        eventually(() -> assertThat(appliedIndexes()).allMatch(applied -> applied >= index));
    }

    private LongStream appliedIndexes() {
        return IntStream.range(0, members.size())
                .mapToLong(member -> members.member(member).status().appliedIndex());
    }

    /// Returns the tokens of the clients' users, as arguments for their program.
    private static List<String> addTeams(Althing root) {
        var access = root.access();
        for (String team : List.of("shop", "bank")) {
            root.teams().add(team).await();
            access.addUser(team + "-admin", Player.PASSWORD).await();
            access.grantRole(team + "-admin", team + ":admin").await();
        }
        var tokens = new ArrayList<String>();
        for (ClientKind client : ExpectedViews.clients()) {
            String user = ExpectedViews.userOf(client);
            if (!user.startsWith("anonymous@")) {
                access.addUser(user, Player.PASSWORD).await();
                access.grantRole(user, "shop:writer").await();
                var token = root.logins()
                        .createToken(user, "test", Duration.ofHours(1))
                        .await();
                tokens.add("token@" + client.id() + "=" + token.secret());
            }
        }
        for (String user : List.of("anonymous@dns", "anonymous@seata")) {
            access.addUserWithoutPassword(user).await();
            access.grantRole(user, "shop:writer").await();
        }
        var database = new Permission(
                Permission.Kind.READWRITE,
                Keys.one("transaction-resource/" + ExpectedViews.DATABASE),
                List.of("transactions"));
        access.addRole("shop:database").await();
        access.grant("shop:database", database).await();
        access.grantRole("anonymous@seata", "shop:database").await();
        access.grantRole("shop-admin", "shop:database").await();
        for (String topic : List.of("shop-native", "shop-rocketmq", "shop-rocketmq-classic", "bank-secret")) {
            root.messagingAdmin().create(TopicSettings.of(topic)).await();
        }
        return tokens;
    }

    /// Repeats a check until it holds, because clients subscribe in the background, and a report can
    /// follow its response.
    static void eventually(Runnable check) {
        long endNanos = System.nanoTime() + patience.toNanos();
        while (true) {
            try {
                check.run();
                return;
            } catch (AssertionError e) {
                if (System.nanoTime() - endNanos >= 0) {
                    patience = Duration.ZERO;
                    throw e;
                }
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        }
    }

    /// Runs one step of [ActivityProgram] in all clients.
    void run(String step) throws IOException {
        Process process = Objects.requireNonNull(clients);
        process.outputWriter().append(step).append('\n').flush();
        assertThat(process.inputReader().readLine())
                .as("the result of the clients, whose log is %s", folder.resolve("log"))
                .isEqualTo(ActivityProgram.SUCCESS);
    }

    /// Returns a client of member 0 that is logged in as a user.
    Althing as(String user) {
        return viewers.computeIfAbsent(
                user,
                _ -> Althing.connect(
                        List.of(members.url(0)),
                        AlthingOptions.defaults().login(user, Player.PASSWORD).timeout(Duration.ofMinutes(1))));
    }

    /// Runs the packaged `ctl` as root at member 0, and returns its output.
    String ctl(String... arguments) throws IOException {
        return ServerProgram.ofProperty()
                .forShortRuns()
                .command(List.of("ctl"))
                .arguments(arguments)
                .arguments("--endpoints=" + members.url(0), "--user=root:" + Player.PASSWORD)
                .environment("HOME", folder.toString())
                .run()
                .orThrow();
    }

    /// Kills the clients, without giving them a chance to unsubscribe.
    void killClients() {
        if (clients != null) {
            ChildProgram.kill(clients);
        }
    }

    @Override
    public void close() {
        killClients();
        viewers.values().forEach(Althing::close);
        members.close();
    }
}
