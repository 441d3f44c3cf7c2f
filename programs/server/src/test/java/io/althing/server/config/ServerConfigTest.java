package io.althing.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.settings.ProtocolSettings;
import io.althing.protocol.etcd.EtcdModule;
import io.althing.store.cluster.AuditRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerConfigTest {
    private static final String STRICT = "ALTHING_STRICT_VARIABLES";

    private static ServerConfig of(Map<String, String> environment, String... flags) throws UsageException {
        return ServerConfigParser.parse(Settings.read(List.of(flags), environment));
    }

    @Test
    void withoutFlagsItIsWhatEtcdIs() throws UsageException {
        ServerConfig config = ServerConfig.of(List.of());
        assertThat(config.name()).isEqualTo("default");
        assertThat(config.storage().directory()).isEqualTo(Path.of("default.etcd"));
        assertThat(config.urls().listenClient()).containsExactly("http://localhost:2379");
        assertThat(config.urls().advertiseClient()).containsExactly("http://localhost:2379");
        assertThat(config.initialCluster().members()).isEqualTo(Map.of("default", List.of("http://localhost:2380")));
        assertThat(config.consensus().heartbeat()).isEqualTo(Duration.ofMillis(100));
        assertThat(config.consensus().electionTimeout()).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.requestMaxBytes()).isEqualTo(1_572_864);
        assertThat(config.protocols()).extracting(EnabledProtocol::name).containsExactly("etcd", "native");
        ProtocolSettings etcd = config.protocols().getFirst().settings();
        assertThat(etcd.get(EtcdModule.MAX_TXN_OPS)).isEqualTo(128);
        assertThat(etcd.get(EtcdModule.WATCH_PROGRESS_NOTIFY_INTERVAL)).isEqualTo(Duration.ofMinutes(10));
    }

    @Test
    void theDefaultQuotaIsAQuarterOfTheDiskAndAFlagReplacesIt(@TempDir Path folder) throws Exception {
        String data = "--data-dir=" + folder.resolve("not/yet/created");
        long diskBytes = Files.getFileStore(folder).getTotalSpace();
        // Some file systems, such as ZFS, report a size that changes with the use of other volumes.
        assertThat(of(Map.of(), data).storage().quota().bytesMax()).isBetween(diskBytes / 5, diskBytes / 3);
        assertThat(of(Map.of(), data, "--quota-backend-bytes=5000")
                        .storage()
                        .quota()
                        .bytesMax())
                .isEqualTo(5_000);
    }

    @Test
    void theAuditLogKeepsRecordsForAtLeastADay() throws UsageException {
        assertThat(of(Map.of()).storage().quota().auditRetentionMillis())
                .isEqualTo(AuditRecord.RETENTION_MILLIS_DEFAULT);
        for (String quota : List.of("--quota-backend-bytes=0", "--quota-backend-bytes=5000")) {
            var config = of(Map.of(), quota, "--audit-retention=365d");
            assertThat(config.storage().quota().auditRetentionMillis())
                    .isEqualTo(Duration.ofDays(365).toMillis());
        }
        assertThatThrownBy(() -> of(Map.of(), "--audit-retention=6m"))
                .hasMessageContaining("--audit-retention must be from 1d to 36500d, not 6m");
    }

    @Test
    void featureQuotasAreGivenByName() throws UsageException {
        assertThat(of(Map.of(), "--feature-quota-bytes=redis=1000,messaging=-1")
                        .storage()
                        .quota()
                        .featureBytes())
                .isEqualTo(Map.of("redis", 1_000L, "messaging", -1L));
        assertThatThrownBy(() -> of(Map.of(), "--feature-quota-bytes=etcd=5,redis=1G"))
                .hasMessageContainingAll("'etcd', which is not a feature", "zookeeper", "'redis=1G': write NAME=BYTES");
    }

    @Test
    void clientsAreSentToAUnixSocketOnlyIfThereIsNothingElse() throws UsageException {
        assertThat(of(Map.of(), "--listen-client-urls=unix://a:0,http://127.0.0.1:1")
                        .urls()
                        .advertiseClient())
                .containsExactly("http://127.0.0.1:1");
        assertThat(of(Map.of(), "--listen-client-urls=unix://a:0").urls().advertiseClient())
                .containsExactly("unix://a:0");
    }

    @Test
    void aUrlMayNameAHostWhereAnotherHasItsAddress() throws UsageException {
        ServerConfig config = of(
                Map.of(),
                "--listen-peer-urls=http://127.0.0.1:1",
                "--initial-advertise-peer-urls=http://127.0.0.1:1",
                "--initial-cluster=default=http://localhost:1");
        assertThat(config.urls().advertisePeer()).containsExactly("http://localhost:1");
    }

    @Test
    void flagsAndAlthingsVariablesTakePrecedenceOverEtcdsVariables() throws UsageException {
        Map<String, String> etcd = Map.of("ETCD_NAME", "e", "ETCD_SNAPSHOT_COUNT", "7");
        assertThat(of(etcd).name()).isEqualTo("e");
        Map<String, String> both = Map.of("ETCD_NAME", "e", "ALTHING_NAME", "a", "ETCD_SNAPSHOT_COUNT", "7");
        assertThat(of(both).name()).isEqualTo("a");
        assertThat(of(etcd, "--name", "f").name()).isEqualTo("f");
        assertThat(of(both, "-name=a").snapshots().flushEntries()).isEqualTo(7);
    }

    @Test
    void variablesOfEtcdsClientAndOfTheLauncherAreIgnored() throws UsageException {
        assertThat(of(Map.of("ETCDCTL_API", "3", "ALTHING_JAVA_HOME", "/jdk", "HOME", "/"))
                        .name())
                .isEqualTo("default");
    }

    @Test
    void aFileReplacesEtcdsVariables(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("member.yaml"), "name: f\n");
        var variables = Map.of("ETCD_CONFIG_FILE", file.toString(), "ETCD_SNAPSHOT_COUNT", "7", "ETCD_NAME", "g");
        ServerConfig config = of(variables);
        assertThat(config.name()).isEqualTo("f");
        assertThat(config.snapshots().flushEntries()).isEqualTo(10_000);
        assertThat(Settings.read(List.of(), variables).overridden())
                .containsExactly("ETCD_NAME", "ETCD_SNAPSHOT_COUNT");
    }

    @Test
    void theErrorNamesAFileThatIsNotUsable(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("member.yaml");
        assertRefused("cannot read config file " + file + ": there is no " + file, "--config-file=" + file);
        Files.writeString(file, "name: [");
        assertRefused("config file " + file + " is not valid YAML", "--config-file=" + file);
        Files.writeString(file, "- name");
        assertRefused("must hold settings as `name: value`", "--config-file=" + file);
        Files.writeString(file, "nmae: x");
        assertRefused("unknown setting in " + file + ": nmae; did you mean name?", "--config-file=" + file);
    }

    @Test
    void severalMembersAreReadInAnyOrderAndUrlsOfOneAreGathered() throws UsageException {
        ServerConfig config = ServerConfig.of(List.of(
                "--name=b",
                "--listen-peer-urls=http://127.0.0.1:1,http://127.0.0.1:2",
                "--initial-cluster=b=http://127.0.0.1:2,a=http://127.0.0.1:3,b=http://127.0.0.1:1"));
        assertThat(config.initialCluster().members())
                .isEqualTo(Map.of(
                        "a", List.of("http://127.0.0.1:3"),
                        "b", List.of("http://127.0.0.1:2", "http://127.0.0.1:1")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nmae=x | unknown flag --nmae; did you mean name? (see `althing serve --help`)",
                "--dns-user=x | flag --dns-user was removed: omit it, and admit these clients with"
                        + " `ctl auth allow-anonymous dns ROLE`",
                "--seata-user=x | flag --seata-user was removed: omit it, and admit these clients with"
                        + " `ctl auth allow-anonymous seata ROLE`",
                "serve | unexpected argument serve (see `althing serve --help`)",
                "--name | flag --name needs a value",
                "--max-range-bytes=5 | " + "--max-range-bytes 5 is less than 16777216 bytes:"
                        + " the largest values could not be read; give more, or 0 for the default",
                "--election-timeout=400 | "
                        + "--election-timeout 400 ms must be at least 5 times"
                        + " --heartbeat-interval 100 ms",
                "--election-timeout=soon | --election-timeout must be a number, not \"soon\"",
                "--election-timeout=60000 | --election-timeout 60000 is not within 1 and 50000",
                "--snapshot-count=0 | --snapshot-count 0 is not within 1 and 9223372036854775807",
                "--max-request-bytes=99999999 | --max-request-bytes 99999999 is not within 1024 and 10485760",
                "--allow-plaintext=yes | --allow-plaintext must be true or false, not yes",
                "--log-level=loud | --log-level must be debug, info, warn or error, not loud",
                "--initial-cluster-state=old | --initial-cluster-state must be new or existing, not old",
                "--initial-cluster=a | --initial-cluster has \"a\" where name=url is expected",
                "--initial-cluster=a=http://127.0.0.1:2380 | --name default is not in --initial-cluster [a]",
                "--listen-client-urls=https://127.0.0.1:1 | "
                        + "--listen-client-urls has https://127.0.0.1:1: give --cert-file"
                        + " and --key-file, or --auto-tls",
                "--listen-peer-urls=127.0.0.1 | "
                        + "--listen-peer-urls has \"127.0.0.1\" where http://host:port or"
                        + " https://host:port is expected",
                "--watch-progress-notify-interval=1ms | "
                        + "--watch-progress-notify-interval must be at least 100ms, not"
                        + " 1ms",
                "--watch-progress-notify-interval=often | "
                        + "--watch-progress-notify-interval must be a duration such as 10m or"
                        + " 500ms, not often",
            })
    void whatCannotBeIsSaidInOneLine(String flag, String message) {
        assertThatThrownBy(() -> ServerConfig.of(List.of(flag)))
                .isInstanceOf(UsageException.class)
                .hasMessage(message);
    }

    private static void assertRefused(String message, String... flags) {
        assertThatThrownBy(() -> ServerConfig.of(List.of(flags)))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }

    @Test
    void theVariableThatMadeTheRulesStrictCannotRelaxThem() throws UsageException {
        of(Map.of(STRICT, "true"));
        assertThatThrownBy(() -> of(Map.of(STRICT, "false"))).hasMessageContaining("cannot be turned off");
    }

    @ParameterizedTest
    @CsvSource({"ALTHING_MAX_FEATURE_LEVEL", "ALTHING_STANDBY", "ALTHING_REDIS_PORT", "ALTHING_COLOUR"})
    void anUnknownVariableIsRefused(String variable) {
        assertThatThrownBy(() -> of(Map.of(variable, "1"))).hasMessageStartingWith("unknown variable " + variable);
    }

    @Test
    void otherSpellingsOfOneValueAreNoContradiction(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("member.yaml"), "auto-repair: false\ncors: [a, b]\n");
        of(Map.of("ALTHING_AUTO_REPAIR", "0"), "--config-file=" + file, "--cors=a, b");
    }

    @Test
    void aFlagCannotTurnOnWhatASectionOfTheFileTurnsOff(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("member.yaml"), "peer-transport-security: {auto-tls: false}");
        assertRefused("have different values", "--config-file=" + file, "--peer-auto-tls");
    }

    @Test
    void aSettingThatWasIgnoredDoesNotLeadAMemberAwayFromItsData(@TempDir Path directory) throws Exception {
        Path former = Files.createDirectory(directory.resolve("m1.etcd"));
        Path named = directory.resolve("named");
        String file = "--config-file="
                + Files.writeString(directory.resolve("member.yaml"), "name: " + directory.resolve("m1"));
        var ofUnit = Map.of("ETCD_DATA_DIR", former.toString(), "ALTHING_DATA_DIR", named.toString());
        assertThat(of(ofUnit).storage().directory()).isEqualTo(named);

        Files.createFile(former.resolve("identity"));
        assertRefused("but " + former + " has", file, "--data-dir=" + named);
        assertThatThrownBy(() -> of(ofUnit)).hasMessageContaining("but " + former + " has");

        Files.createFile(Files.createDirectory(named).resolve("identity"));
        assertThat(of(Map.of(), file, "--data-dir=" + named).storage().directory())
                .isEqualTo(named);
    }

    @Test
    void theVariablesOfOtherProgramsDoNotStopAMemberWithAFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("member.yaml"), "secret-keys: file:/etc/keys\n");
        String names = """
            PORT PORT_2379_TCP PORT_2379_TCP_ADDR PORT_8600_UDP_PROTO SERVICE_HOST SERVICE_PORT SERVICE_PORT_CLIENTS
            0_PORT MEMBERS_PORT MEMBERS_SERVICE_HOST VERSION HOME USER JAVA_HOME JVM_OPTIONS PLUGINS ENDPOINTS ELECTION
            FROM_PASSWORD FROM_DATABASE_PASSWORD CONTAINER PROVIDER_LAUNCHER TASKS_USER TASKS_CACERT TASKS_CERT
            TASKS_KEY TASKS_POOL SECRET_KEYS PASSWORD CONTEXT TOKEN ACCESS_TOKEN AGENT_TOKEN LOCK""";
        for (String name : names.split("\\s", -1)) {
            of(Map.of("ALTHING_CONFIG_FILE", file.toString(), "ALTHING_" + name, "tcp://10.0.0.1:2379"));
        }
        assertThat(Settings.read(List.of("--config-file=" + file), Map.of("ALTHING_SECRET_KEYS", "file:copy"))
                        .overridden())
                .containsExactly("ALTHING_SECRET_KEYS");
    }

    @Test
    void theGuaranteedHistoryOfTeamsCanBeSet() throws UsageException {
        assertThat(of(Map.of()).storage().quota().teamHistory()).hasHours(1);
        assertThat(of(Map.of(), "--team-history=7d").storage().quota().teamHistory())
                .hasDays(7);
        assertThat(of(Map.of(), "--team-history=0s").storage().quota().teamHistory())
                .isZero();
    }
}
