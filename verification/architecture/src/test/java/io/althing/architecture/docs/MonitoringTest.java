package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.architecture.docs.PageCommands.Command;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Lets a real Prometheus scrape the cluster of production.md with the files of `ctl init`, and so
/// with TLS and a login.
@Tag("thorough")
@EnabledOnOs(OS.LINUX)
@Timeout(600)
class MonitoringTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final Pattern SELECTOR = Pattern.compile("(\\w+)\\{[^}]*}");

    /// A comparison with a number, as Prometheus prints it.
    private static final Pattern THRESHOLD = Pattern.compile("(==|[<>]=?) (?!bool)-?\\d[\\d.e+]*( \\* \\d+)?");

    /// The alerts whose samples exist only during their fault, with the metric that must be declared.
    private static final Map<String, String> ONLY_DURING_FAULT = Map.of(
            "AlthingQuotaFillingUp", "althing_feature_until_full_seconds",
            "AlthingDiskFillingUp", "althing_disk_until_full_seconds",
            "AlthingMasterKeyUnusable", "althing_master_key_unusable",
            "AlthingPrimaryRetired", "althing_site_role");

    /// The alerts that fire because samples are absent. Only their selectors can find any.
    private static final Set<String> OF_ABSENCE = Set.of("AlthingNotScraped", "AlthingMetricsMissing");

    /// These alerts and findings measure the machine of the test, which other tests keep busy.
    private static final Pattern OF_MACHINE =
            Pattern.compile("Althing(JournalSyncSlow|WritesSlow|GarbageCollectionBusy)|too slow|too few syncs");

    /// Gives the cluster one of each thing that an alert is about. The team exceeds 80 % of its limit.
    private static final String USE = """
            ```console
            $ ./althing ctl team add shop --stored-bytes 100000
            $ ./althing ctl user add shop-app && ./althing ctl user grant-role shop-app shop:writer
            $ ./althing ctl put shop/large "$(printf %085000d 0)" --user shop-app
            $ ./althing ctl topic create orders && ./althing ctl group create billing
            $ ./althing ctl topic publish orders first
            $ ./althing ctl api Messaging.Take '{"topic":"orders","group":"billing","max_messages":1}' >taken
            $ handle=$(sed -nE 's/.*"handle": *"([^"]+)".*/\\1/p' taken)
            $ given='"settle":[{"handles":["'$handle'"],"outcome":"GIVEN_UP"}]'
            $ ./althing ctl api Messaging.Settle '{"topic":"orders","group":"billing",'$given'}'
            $ ./althing ctl api Stacks.ReportDrift '{"name":"network","drift":{"agent":"a","count":1}}'
            $ ./althing ctl api Migrations.Begin '{"name":"old","kind":"etcd","prefix":"old/","source":"a"}'
            $ ./althing ctl init 10.0.1.1 --backup-to none --dir althing-standby
            $ cp althing-cluster/secret-keys althing-standby/m1
            $ cp althing-cluster/ca.crt althing-standby/m1/other-site.crt
            $ cp althing-cluster/prometheus/password althing-standby/prometheus
            $ (umask 077; printf %s "$ALTHING_PASSWORD" > althing-standby/m1/standby-password)
            $ cat > standby.yaml <<END
            standby-of: https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379
            standby-trusted-ca-file: /etc/althing/other-site.crt
            standby-user: root
            standby-password-file: /etc/althing/standby-password
            END
            $ cat standby.yaml >> althing-standby/m1/althing.yaml
            $ tar -C althing-standby/m1 -cf - . | ssh root@10.0.1.1 'mkdir -p /etc/althing && tar -C /etc/althing -xf -'
            $ ssh root@10.0.1.1 'systemctl start althing'
            ```
            """;

    @TempDir
    Path files;

    private PageShell shell;
    private ProductionMachines machines;

    @Test
    void aHealthyClusterHasNoAlertAndEachAlertFindsItsSamples() throws Exception {
        ForeignPrograms.find("prometheus");
        shell = new PageShell(Files.createTempDirectory(files, "shell"));
        try (var started = new ProductionMachines(Files.createTempDirectory(files, "machines"), shell.folder());
                var other = TestCluster.start(1, "--datacenter=dc2")) {
            machines = started;
            follow(commandsOf(OperatePagesTest.PRODUCTION).stream());
            checkDoctor();
            follow(commandsOf(OperatePagesTest.FOLDER + "monitor.md").stream()
                    .filter(each -> each.text().matches(".*ctl (role|user) .*")));
            try (var prometheus = start("althing-cluster", text -> text)) {
                checkHealthy(prometheus);
                checkWithoutLogin();
                machines.control(List.of("settings", "own", "follow-datacenters: dc2=" + other.url(0)), System.out);
                follow(OperatePagesTest.toRun(USE).stream());
                try (var ofStandby = start("althing-standby", text -> text)) {
                    checkSamples(prometheus, ofStandby);
                }
                var caused = List.of("AlthingDeadLetters", "AlthingStackDrifted", "AlthingTeamQuotaNear");
                Polling.isTrueWithin(LIMIT, () -> prometheus.activeAlerts().containsAll(caused));
                assertThat(prometheus.activeAlerts()).containsAll(caused);
            }
        }
    }

    private static List<Command> commandsOf(String page) throws IOException {
        return OperatePagesTest.toRun(Files.readString(Page.CHECKOUT.resolve(page)));
    }

    private void follow(Stream<Command> commands) throws Exception {
        assertThat(shell.differences(commands.map(machines::translate).toList(), machines))
                .isEmpty();
    }

    private RunningPrometheus start(String cluster, Function<String, String> edit) throws IOException {
        return new RunningPrometheus(shell.folder().resolve(cluster + "/prometheus"), files, edit);
    }

    /// The page runs `doctor` right after the start. It asks the reader to accept the ports without
    /// TLS, but on loopback not even these are reported.
    private void checkDoctor() throws IOException {
        assertThat(Files.readAllLines(shell.folder().resolve("doctor.out")))
                .anyMatch(line -> line.contains("checks found no problem"))
                .filteredOn(line -> line.matches("(unknown|warning|failed) .*"))
                .allMatch(OF_MACHINE.asPredicate());
    }

    private static List<String> alertsOfCluster(RunningPrometheus prometheus) {
        return prometheus.activeAlerts().stream()
                .filter(OF_MACHINE.asPredicate().negate())
                .toList();
    }

    private void checkHealthy(RunningPrometheus prometheus) {
        // Rates need several samples.
        Polling.await(
                "five scrapes of each member",
                LIMIT,
                () -> prometheus
                                .query("count_over_time(etcd_server_has_leader[5m]) >= 5")
                                .size()
                        == 3);
        assertThat(prometheus.alerts()).hasSizeGreaterThan(50);
        assertThat(prometheus.get("rules").findValuesAsText("health")).containsOnly("ok");
        // An alert can be pending until the first scrape, or until the first backup.
        Polling.isTrueWithin(LIMIT, () -> alertsOfCluster(prometheus).isEmpty());
        assertThat(alertsOfCluster(prometheus)).isEmpty();
        assertThat(prometheus.query("last_over_time(ALERTS{alertstate=\"firing\"}[1h])"))
                .isEmpty();
    }

    private void checkWithoutLogin() throws IOException {
        try (var anonymous =
                start("althing-cluster", text -> text.replaceAll(".*(basic_auth|username|password_file):.*", ""))) {
            var expected = List.of("AlthingMetricsHidden");
            Polling.isTrueWithin(LIMIT, () -> alertsOfCluster(anonymous).equals(expected));
            assertThat(alertsOfCluster(anonymous)).isEqualTo(expected);
        }
    }

    private static void checkSamples(RunningPrometheus primary, RunningPrometheus standby) {
        Map<String, List<String>> lacking = new TreeMap<>();
        primary.alerts().forEach((name, expression) -> lacking.put(name, partsOf(name, expression)));
        ONLY_DURING_FAULT.forEach((name, metric) -> {
            assertThat(String.valueOf(lacking.remove(name))).contains(metric + "{");
            assertThat(primary.isDeclared(metric)).as(metric).isTrue();
        });
        Polling.isTrueWithin(LIMIT, Duration.ofSeconds(1), () -> {
            lacking.values()
                    .forEach(
                            parts -> parts.removeIf(part -> !primary.query(part).isEmpty()
                                    || !standby.query(part).isEmpty()));
            lacking.values().removeIf(List::isEmpty);
            return lacking.isEmpty();
        });
        assertThat(lacking).as("the queries that find no samples").isEmpty();
    }

    /// Returns each selector of an alert, and its whole expression with comparisons that always hold.
    /// The latter has no samples if the labels of two parts do not match.
    private static List<String> partsOf(String name, String expression) {
        List<String> parts = new ArrayList<>();
        SELECTOR.matcher(expression).results().forEach(each -> parts.add(each.group()));
        if (!OF_ABSENCE.contains(name)) {
            parts.add(THRESHOLD
                    .matcher(expression)
                    .replaceAll("!= NaN")
                    .replace(" <= ", " + ")
                    .replace(" unless ", " or "));
        }
        return parts;
    }
}
