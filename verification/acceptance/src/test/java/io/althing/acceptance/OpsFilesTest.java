package io.althing.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.config.ServerConfig;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// Checks the files in `ops/` against the program.
class OpsFilesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path OPS = ROOT.resolve("ops");

    /// The words of an expression that may be metrics: no functions, labels, keywords and strings.
    private static final Pattern WORD = Pattern.compile("\\b[a-z_][a-z0-9_]*\\b(?!\\s*[(=!~])");

    private static final Set<String> KEYWORDS =
            Set.of("by", "or", "and", "unless", "on", "bool", "ignoring", "without");

    @TempDir
    Path directory;

    private static List<Object> documents(Path file) throws IOException {
        List<Object> all = new ArrayList<>();
        new Load(LoadSettings.builder().setLabel(file.toString()).build())
                .loadAllFromString(Files.readString(file))
                .forEach(all::add);
        return all;
    }

    /// All values with this key, at any depth.
    private static List<Object> values(Object tree, String key) {
        List<Object> found = new ArrayList<>();
        if (tree instanceof Map<?, ?> map) {
            map.forEach((name, value) -> {
                if (name.equals(key)) {
                    found.add(value);
                }
                found.addAll(values(value, key));
            });
        } else if (tree instanceof List<?> list) {
            list.forEach(each -> found.addAll(values(each, key)));
        }
        return found;
    }

    private static Set<String> metrics(String expression) {
        String bare = expression
                .replaceAll("\"[^\"]*\"", "")
                .replaceAll("\\{[^}]*}", "")
                .replaceAll("\\[[^]]*]", "")
                .replaceAll("\\b(by|without|on)\\s*\\([^)]*\\)", "");
        Set<String> names = new TreeSet<>();
        Matcher word = WORD.matcher(bare);
        while (word.find()) {
            names.add(word.group());
        }
        names.removeAll(KEYWORDS);
        return names;
    }

    @Test
    void everyReferencedMetricExists() throws Exception {
        Set<String> asked = new TreeSet<>();
        for (Path file : List.of(OPS.resolve("grafana/althing.json"), OPS.resolve("prometheus/alerts.yml"))) {
            List<Object> expressions = values(documents(file).getFirst(), "expr");
            assertThat(expressions).as(file.toString()).hasSizeGreaterThan(10);
            expressions.forEach(each -> asked.addAll(metrics(each.toString())));
        }
        // Prometheus adds this metric itself.
        asked.remove("up");
        assertThat(asked).contains("althing_write_stage_seconds_bucket", "etcd_server_has_leader");
        try (TestCluster cluster = TestCluster.inJvm(3, "--backup-to=" + directory)
                .withProtocols("redis")
                .startAll()) {
            MetricsScrape page = new MetricsScrape(cluster.page(0, "/metrics"));
            Set<String> present = page.samples.stream()
                    .map(MetricsScrape.Sample::name)
                    .collect(Collectors.toCollection(TreeSet::new));
            // Families that have samples only with a leader, or with TLS.
            present.addAll(page.types.keySet());
            page.types.keySet().forEach(family -> present.add(family + "_bucket"));
            assertThat(present).containsAll(asked);
        }
    }

    @Test
    void theDashboardHasNoFixedDataSource() throws IOException {
        Object dashboard = documents(OPS.resolve("grafana/althing.json")).getFirst();
        assertThat(values(dashboard, "uid"))
                .contains("althing")
                .allMatch(uid -> uid.equals("althing") || uid.equals("${datasource}"));
        assertThat(values(dashboard, "id")).doesNotHaveDuplicates().hasSizeGreaterThan(20);
    }

    @Test
    void theUnitGivesOnlyDefaultsThatOtherSettingsCanOverride() throws Exception {
        String unit = Files.readString(OPS.resolve("systemd/althing.service"));
        assertThat(line(unit, "ExecStart=")).endsWith(" serve");
        assertThat(unit).contains("\nEnvironment=ETCD_DATA_DIR=/var/lib/althing/data ");
        assertThat(unit).contains("\nRestart=on-failure\n").contains("\nRestartPreventExitStatus=2 3\n");
    }

    @Test
    void systemdAcceptsTheUnit() throws Exception {
        Process verify = tool(
                "systemd-analyze",
                "--man=no",
                "verify",
                OPS.resolve("systemd/althing.service").toString());
        String output = new String(verify.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(verify.waitFor(60, TimeUnit.SECONDS)).isTrue();
        // It also reports other units, and that the program is not installed here.
        List<String> problems = output.lines()
                .filter(line -> line.contains("althing.service"))
                .filter(line -> !line.contains("is not executable"))
                .filter(line -> !line.contains("Exec format"))
                .toList();
        assertThat(problems).as(output).isEmpty();
    }

    @Test
    void prometheusAcceptsTheAlerts() throws Exception {
        Process check = tool(
                "promtool",
                "check",
                "rules",
                OPS.resolve("prometheus/alerts.yml").toString());
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as(output).isZero();
    }

    @Test
    void theAlertsFireForTheRightSeries() throws Exception {
        Process test = tool(
                "promtool",
                "test",
                "rules",
                OPS.resolve("prometheus/alerts-test.yml").toString());
        String output = new String(test.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(test.waitFor()).as(output).isZero();
    }

    @Test
    void theImageStartsTheProgram() throws Exception {
        String image = Files.readString(OPS.resolve("image/image.properties"));
        assertThat(image).contains("\nuser=10001\n").contains("\nhealthcheck=");
        Matcher variable = Pattern.compile("ETCD_([A-Z_]+)=(\\S+)").matcher(image);
        List<String> flags = new ArrayList<>();
        while (variable.find()) {
            flags.add("--" + variable.group(1).toLowerCase(Locale.ROOT).replace('_', '-') + "=" + variable.group(2));
        }
        assertThat(flags).hasSize(2);
        ServerConfig.of(flags);
        for (String copied :
                List.of("ops/image/healthcheck", "ops/image/ctl", "programs/server/src/main/launch/jvm.options")) {
            assertThat(ROOT.resolve(copied)).exists();
        }
    }

    @Test
    void theHealthCheckDetectsAStoppedMember() throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "no /bin/bash here");
        try (TestCluster cluster = TestCluster.start(1)) {
            Path script = directory.resolve("healthcheck");
            Files.writeString(
                    script,
                    Files.readString(OPS.resolve("image/healthcheck")).replace("/2381", "/" + cluster.clientPort(0)));
            for (String probe : List.of("livez", "readyz")) {
                assertThat(health(script, probe)).as(probe).isZero();
            }
            assertThat(health(script, "livez/nothing")).isNotZero();
            cluster.stop(0);
            assertThat(health(script, "livez")).isNotZero();
        }
    }

    private static int health(Path script, String probe) throws IOException {
        return ChildProgram.of("/bin/bash", script.toString(), probe).run().exitCode();
    }

    private void accepts(String flags) throws Exception {
        ServerConfig.of(Arrays.asList(flags.strip().split("\\s+")));
    }

    private static String line(String text, String start) {
        return text.lines().filter(line -> line.startsWith(start)).findFirst().orElseThrow();
    }

    private static String after(String text, String mark) {
        return text.substring(text.indexOf(mark) + mark.length());
    }

    private static Process tool(String name, String... arguments) throws IOException {
        return ChildProgram.of(ForeignPrograms.find(name), arguments).startPiped();
    }

    /// Runs the unit's command with a Java that prints its arguments.
    private String startUnit(String javaVersion, String cache) throws IOException {
        Path home = directory.resolve(javaVersion);
        Path bin = Files.createDirectories(home.resolve("bin"));
        Files.copy(ROOT.resolve("althing"), bin.resolve("althing"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.copy(ROOT.resolve("programs/server/src/main/launch/default-heap.sh"), home.resolve("default-heap.sh"));
        Files.createSymbolicLink(bin.resolve("java"), Path.of("/bin/echo"));
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + javaVersion + "\"\n");
        for (String file : List.of("PLATFORM", "althing.jar", cache)) {
            Files.writeString(home.resolve(file), "any\n");
        }
        String command = after(line(Files.readString(OPS.resolve("systemd/althing.service")), "ExecStart="), "=");
        String variables = "export JVM_OPTIONS='-Xmx2g -Da' ALTHING_JVM_OPTIONS=-Db ALTHING_JAVA_HOME=/opt/althing; ";
        return ChildProgram.of(
                        "/bin/sh",
                        "-c",
                        (variables + command + " 2>&1 || true").replace("/opt/althing", home.toString()))
                .run()
                .orThrow();
    }

    @Test
    void theUnitPassesItsVariablesOnAndExplainsAnOldJava() throws IOException {
        assertThat(startUnit("25", "althing.aot")).contains("-Xmx2g -Da -Db", "althing.aot", "althing.jar serve");
        assertThat(startUnit("17", "althing.aot")).contains("is not a JRE 25");
    }

    @Test
    void theFirstStartOfANewVersionDoesNotWaitForItsCache() throws IOException {
        assertThat(startUnit("25", "other.aot"))
                .contains("serve --version", "althing.jar serve")
                .doesNotContain("Preparing");
    }

    @Test
    void theGuideForProductionNamesEveryKindOfCallThatMembersRefuseByDefault() throws IOException {
        List<String> flags = Files.readAllLines(ROOT.resolve("docs/reference/flags.md")).stream()
                .filter(row -> row.matches(".*-networks`.*by default none.*"))
                .map(row -> after(row.split("`", -1)[1], "--"))
                .toList();
        assertThat(flags).contains("participant-networks");
        assertThat(ROOT.resolve("docs/operate/production.md")).content().contains(flags);
    }
}
