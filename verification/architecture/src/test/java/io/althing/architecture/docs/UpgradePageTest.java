package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.architecture.docs.PageCommands.Use;
import io.althing.store.cluster.FeatureLevel;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ReleasedVersion;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Follows upgrade.md from each release to this build, back, and forward again. The release sets up
/// the cluster of production.md and the standby of standby.md, and all six members are processes.
/// Their logs stay in `target/upgrade-page`.
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
class UpgradePageTest {
    private static final System.Logger LOG = System.getLogger(UpgradePageTest.class.getName());

    /// The team has a further role, and a permission from root. The role `web` belongs to no team.
    private static final String ADD_ROLES = """
                ./althing ctl user add ann:PASSWORD
                ./althing ctl team add shop --admin ann
                ./althing ctl role grant-permission shop:admin readwrite --prefix shared/
                ./althing ctl user add shop-orders:PASSWORD --user ann
                ./althing ctl role add shop:orders --user ann
                ./althing ctl role grant-permission shop:orders readwrite --prefix /shop/orders/ --user ann
                ./althing ctl user grant-role shop-orders shop:orders --user ann
                ./althing ctl user add web:PASSWORD
                ./althing ctl role add web
                ./althing ctl role grant-permission web readwrite --prefix service/
                ./althing ctl user grant-role web web
                ./althing ctl put agent/key secret
            """;

    private static final String USE_BROAD_ROLES = """
                ./althing ctl put /shop/a old --user ann
                ./althing ctl put session/a old --user ann
                ./althing ctl get agent/key --user ann
                ./althing ctl put /shop/orders/a old --user shop-orders
                ./althing ctl put service/a old --user web
            """;

    private static final String USE_NARROWED_TEAM = """
                $ until ./althing ctl role get shop:admin | grep zookeeper; do sleep 1; done
                $ ./althing ctl get /shop/a --user ann
                …permission denied…
                $ ./althing ctl put session/a new --user ann
                …permission denied…
                $ ./althing ctl get agent/key --user ann
                …permission denied…
                $ ./althing ctl get /shop/orders/a --user shop-orders
                …permission denied…
                $ ./althing ctl put shop/a new --user ann
                $ ./althing ctl put shared/a new --user ann
                $ ./althing ctl put service/a new --user web
                $ ./althing ctl doctor --user root | grep -w roles | sort
                …shared-ids-of-shop…web its permission `readwrite --prefix service/` reaches the features…
            """;

    /// The page shows the grant for one role, and access.md shows how to narrow the role `web`.
    private static final String FOLLOW_REMEDIES = """
                $ ./althing ctl role grant-permission shop:orders readwrite --prefix /shop/orders/ \\
                    --feature zookeeper,keys
                $ ./althing ctl role grant-permission web readwrite --prefix service/ --feature registry
                $ ./althing ctl role delete shared-ids-of-shop --yes
            """;

    private static final String USE_REPAIRED_ROLES = """
                $ ./althing ctl get /shop/a --user ann
                …old
                $ ./althing ctl get /shop/orders/a --user shop-orders
                …old
                $ ./althing ctl put session/a new --user ann
                …permission denied…
                $ ./althing ctl put service/a new --user web
                …permission denied…
                $ ./althing ctl doctor --all --user root
                …no permission reaches further than it appears to…
            """;

    /// The applications keep writing, so each comparison of the hashes is for a later entry.
    private static final String AWAIT_STANDBY = """
                ./althing ctl put marker "${marker:=$RANDOM-$RANDOM}"
                until ./althing ctl get marker --stale --context site2 | grep "$marker"; do sleep 1; done
                compared() { ./althing ctl standby status --context site2 | grep 'state hash: equal'; }
                until before=$(compared); do sleep 1; done
                until compared | grep -vxF "$before"; do sleep 1; done
            """;

    private static final String AWAIT_LEVEL = """
                has() { curl --cacert $1/ca.crt https://$2:2379/metrics | grep -x "althing_feature_level $3"; }
                for n in 1 2 3; do until has althing-cluster 10.0.0.$n %d; do sleep 1; done; done
                for n in 1 2 3; do until has althing-standby 10.0.1.$n %d; do sleep 1; done; done
            """;

    /// The `ctl` of 1.0 and 1.1 trusts only the last of the two CAs in `both-sites.crt`.
    private static final String TRUST_PRIMARY = """
                ./althing ctl context set prod --cacert "$PWD/%s"
            """;

    /// Each run of the old `ctl` starts a JVM, so it runs only the commands that depend on its version.
    private static final String FOR_OLD_CTL = "\\./althing ctl (?=init |login |team add |rolling-restart )";

    private enum Site {
        STANDBY("s"),
        PRIMARY("m");

        private final String prefix;

        Site(String prefix) {
            this.prefix = prefix;
        }

        /// Changes a command of upgrade.md as that page says for a standby.
        String adapt(String command) {
            return this == PRIMARY
                    ? command
                    : command.replace("10.0.0.", "10.0.1.").replaceAll("^\\./althing ctl .*", "$0 --context site2");
        }
    }

    private final List<TeamApplication> applications = new ArrayList<>();
    private final List<String> differences = new ArrayList<>();
    private ReleasedVersion release;
    private PageShell shell;
    private ProductionMachines machines;

    /// Whether the operator uses the `ctl` of the release, and not that of this build.
    private boolean hasOldCtl = true;

    /// The build of a single test prepares no ahead-of-time cache, and members would start slowly.
    @BeforeAll
    static void prepareTheCache() throws IOException {
        ChildProgram.of(Page.CHECKOUT.resolve("althing"), "cache")
                .environment("ALTHING_JAVA_HOME", System.getProperty("java.home"))
                .limit(Duration.ofMinutes(10))
                .run()
                .orThrow();
    }

    @AfterEach
    void stopEverything() {
        try (var _ = machines) {
            applications.forEach(TeamApplication::close);
        }
        assertThat(String.join("\n", differences)).isEmpty();
    }

    @ParameterizedTest(name = "from {0}")
    @MethodSource("io.althing.testkit.process.ReleasedVersion#selected")
    void thePageWorksOnTheProductionSetUp(ReleasedVersion from) throws Exception {
        release = from;
        setUpWithTheRelease();
        startApplication(release);
        check("before the upgrade", release.featureLevel());

        upgrade();
        hasOldCtl = false;
        run(TRUST_PRIMARY.formatted("both-sites.crt"));
        check("upgraded with the way back open", release.featureLevel());
        run(USE_BROAD_ROLES);

        goBack();
        check("rolled back", release.featureLevel());
        run(USE_BROAD_ROLES);

        upgrade();
        follow(Site.STANDBY, "## Keep the way back open");
        check("after the rise at the standby", release.featureLevel(), FeatureLevel.NEWEST);
        follow(Site.PRIMARY, "## Keep the way back open");
        check("after the rise", FeatureLevel.NEWEST);

        run(USE_NARROWED_TEAM);
        follow(Site.PRIMARY, "## Upgrade teams");
        run(FOLLOW_REMEDIES + USE_REPAIRED_ROLES);
        for (ReleasedVersion sdk : ReleasedVersion.values()) {
            startApplication(sdk);
        }
        check("with the SDK of each release", FeatureLevel.NEWEST);

        List<Command> planned = section("standby.md", "## Runbook: switch to the standby as planned");
        run(planned.subList(0, 3));
        run("    ./althing ctl context use site2\n" + USE_REPAIRED_ROLES);
        applications.forEach(TeamApplication::check);
        checkMembers();
    }

    private void setUpWithTheRelease() throws Exception {
        Path folder = Path.of("target/upgrade-page", release.toString()).toAbsolutePath();
        FileTrees.delete(folder);
        shell = new PageShell(Files.createDirectories(folder.resolve("shell")));
        machines = new ProductionMachines(Files.createDirectories(folder.resolve("machines")), shell.folder());
        List<Command> commands = new ArrayList<>(OperatePagesTest.toRun(read("production.md")));
        commands.addAll(section("standby.md", "## Set up a standby"));
        PageShell.findPrograms(OperatePagesTest.toRun("    curl"));

        // Only the server's jar has the command `ctl init`.
        ServerProgram program = ServerProgram.in(release.program()).forShortRuns();
        PageShell.writeProgram(shell.folder().resolve("old-ctl"), """
                #!/usr/bin/env bash
                [ "$1" != init ] || exec %s ctl "$@"
                exec %s "$@"
                """.formatted(
                        quoted(program.javaCommand(List.of())), quoted(program.ctlCommand())));
        for (Site site : Site.values()) {
            install(site, release.program(), release.program().resolve("systemd/althing.service"));
        }
        run(commands);
        run(TRUST_PRIMARY.formatted("./althing-cluster/ca.crt") + ADD_ROLES + USE_BROAD_ROLES);
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }

    /// The application knows the members of both sites, so that it finds the primary after a switch.
    private void startApplication(ReleasedVersion sdk) throws Exception {
        List<String> urls = Stream.of("0.1", "0.2", "0.3", "1.1", "1.2", "1.3")
                .map(host -> machines.withRealPorts("https://10.0." + host + ":2379"))
                .toList();
        String name = "shop-app" + applications.size();
        applications.add(sdk.create(
                TeamApplication.class, SdkTeamApplication.class, name, urls, trustBothSites(), "ann", Ctl.PASSWORD));
    }

    /// The old SDKs would trust only the last CA of the file, so upgrade.md recommends trust managers.
    private List<TrustManager> trustBothSites() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(shell.folder().resolve("both-sites.crt"))) {
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                store.setCertificateEntry("authority-" + store.size(), each);
            }
        }
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return List.of(factory.getTrustManagers());
    }

    private void upgrade() throws Exception {
        for (Site site : Site.values()) {
            install(site, Page.CHECKOUT.resolve("programs/server/target/althing"), ProductionMachine.UNIT);
            follow(site, "# Upgrade");
        }
    }

    /// The machines keep the new systemd unit, and the variable that holds the level.
    private void goBack() throws Exception {
        for (Site site : List.of(Site.PRIMARY, Site.STANDBY)) {
            install(site, release.program(), ProductionMachine.UNIT);
            run(changed(List.of(section("upgrade.md", "# Upgrade").getLast()), site::adapt));
        }
    }

    private void install(Site site, Path program, Path unit) {
        machinesOf(site).forEach(each -> each.install(ServerProgram.in(program).forShortRuns(), unit));
    }

    private Stream<ProductionMachine> machinesOf(Site site) {
        return Stream.of(1, 2, 3).map(number -> machines.machine(site.prefix + number));
    }

    private void check(String moment, int level) throws Exception {
        check(moment, level, level);
    }

    private void check(String moment, int primaryLevel, int standbyLevel) throws Exception {
        LOG.log(System.Logger.Level.INFO, "from {0}: {1}", release, moment);
        run(AWAIT_STANDBY + AWAIT_LEVEL.formatted(primaryLevel, standbyLevel) + "    ./althing ctl doctor\n");
        applications.forEach(TeamApplication::check);
        checkMembers();
    }

    private void checkMembers() throws IOException {
        for (ProductionMachine machine :
                Stream.of(Site.values()).flatMap(this::machinesOf).toList()) {
            assertThat(machine.runsInstalledProgram())
                    .as("%s runs the installed version", machine.home())
                    .isTrue();
            assertThat(Files.readAllLines(machine.log()))
                    .as(machine.log().toString())
                    .filteredOn(line -> line.matches("(?i).*\"level\":\"(error|severe)\".*"))
                    .isEmpty();
        }
    }

    private static String read(String page) throws IOException {
        return Files.readString(Page.CHECKOUT.resolve(OperatePagesTest.FOLDER + page));
    }

    /// Returns the commands that a reader sees between this heading and the next one.
    private static List<Command> section(String page, String heading) throws IOException {
        String text = ("\n" + read(page)).split("\n" + heading + "\n", 2)[1].split("\n## ", 2)[0];
        List<Command> commands = OperatePagesTest.toRun(text).stream()
                .filter(command -> command.use() != Use.HIDDEN)
                .toList();
        assertThat(commands).as("the commands under %s", heading).isNotEmpty();
        return commands;
    }

    private static List<Command> changed(List<Command> commands, UnaryOperator<String> change) {
        return commands.stream()
                .map(command -> command.withText(change.apply(command.text()), command.output()))
                .toList();
    }

    private void follow(Site site, String heading) throws Exception {
        run(changed(section("upgrade.md", heading), site::adapt));
    }

    private void run(String block) throws Exception {
        run(OperatePagesTest.toRun(block));
    }

    /// Runs the commands in a new shell, with the variables that the pages tell the reader to set.
    private void run(List<Command> commands) throws Exception {
        String variables = "    export LEVEL=%d ALTHING_SECRET_KEYS=file:althing-cluster/secret-keys"
                .formatted(release.featureLevel());
        List<Command> translated = Stream.concat(OperatePagesTest.toRun(variables).stream(), commands.stream())
                .map(machines::translate)
                .toList();
        if (hasOldCtl) {
            translated = changed(translated, text -> text.replaceAll(FOR_OLD_CTL, "./old-ctl "));
        }
        List<String> found = shell.differences(translated, machines);
        differences.addAll(found);
        // A run takes minutes, so it goes on after a wrong result, and reports all of them at its end.
        assertThat(found).noneMatch(each -> each.contains("did not end"));
    }
}
