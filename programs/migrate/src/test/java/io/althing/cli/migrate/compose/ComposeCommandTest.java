package io.althing.cli.migrate.compose;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.Cli;
import io.althing.cli.terminal.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/// The cases are reduced from the Compose files of public projects. `ConvertedComposeFileTest`
/// lets Compose itself read the result.
class ComposeCommandTest {
    private static final String NACOS_DUMP = """
            CREATE TABLE config_info (id bigint, data_id text, group_id text, content text, tenant_id text);
            INSERT INTO config_info VALUES (1, 'shop.yml', 'DEFAULT_GROUP', 'a: 1', '');
            """;

    @TempDir
    Path folder;

    private String output = "";

    private static final class NoInput implements Terminal.Input {
        @Override
        public String ask(String question) {
            throw new AssertionError(question);
        }

        @Override
        public String askPassword(String question) {
            throw new AssertionError(question);
        }

        @Override
        public boolean isInteractive() {
            return false;
        }
    }

    private Path write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    private int run(String original, String... options) throws IOException {
        Path file = write("compose.yml", original);
        List<String> arguments = new ArrayList<>(List.of("migrate", "compose", file.toString()));
        arguments.addAll(List.of(options));
        var bytes = new ByteArrayOutputStream();
        var out = new PrintStream(bytes, true, UTF_8);
        var environment = Map.of("XDG_CONFIG_HOME", folder.toString(), "FROM_SHELL", "shell");
        int code = new Cli(new Terminal(InputStream.nullInputStream(), out, out, environment, new NoInput()))
                .run(arguments);
        output = bytes.toString(UTF_8);
        assertThat(file).hasContent(original);
        return code;
    }

    private void convert(String original, String... options) throws IOException {
        int code = run(original, options);
        assertThat(code).as(output).isZero();
    }

    private static Object yaml(String text) {
        return new Load(LoadSettings.builder().setSchema(new CoreSchema()).build()).loadFromString(text);
    }

    private String converted() throws IOException {
        return Files.readString(folder.resolve("compose.althing.yml"));
    }

    /// Asserts the value at a path below `services`.
    private void expect(String path, String expected) throws IOException {
        Object found = yaml(converted());
        for (String key : ("services." + path).split("\\.", -1)) {
            found = ((Map<?, ?>) found).get(key);
        }
        assertThat(found).as(converted()).isEqualTo(yaml(expected));
    }

    @Test
    void oneServiceTakesOverTheNamesAndPortsOfTheMiddleware() throws IOException {
        convert("""
                services:
                  registry:
                    image: mirror.example/team/nacos-server:v3.0.2
                    hostname: nacos-host
                    container_name: shop-nacos
                    restart: always
                    ports: ["8848:8848", "9848:9848", "9849:9849", "8080:8080"]
                  names: {image: "apache/rocketmq:4.9.4", command: sh mqnamesrv, ports: ["9876:9876"]}
                  broker: {image: "apache/rocketmq:4.9.4", command: sh mqbroker, ports: ["10909:10909", "10911:10911"]}
                  tc: {image: seataio/seata-server, ports: [{target: 8091, published: "18091"}]}
                  db: {image: mysql}
                """);
        expect("althing.networks", "default: {aliases: [registry, shop-nacos, nacos-host, names, broker, tc]}");
        expect("althing.ports", """
                ["8848:8848", "9848:9848", "9876:9876", "10911:10911", {target: 8091, published: "18091"},
                 "127.0.0.1:2379:2379"]""");
        expect("althing.command", """
                - --protocols=nacos,rocketmq,seata
                - --rocketmq-classic-listen-urls=tcp://0.0.0.0:9876,tcp://0.0.0.0:10911
                - --rocketmq-create-topics=true""");
        expect("althing.restart", "always");
        expect("registry", "null");
        expect("db", "{image: mysql}");
        assertThat(output)
                .contains("names, broker: RocketMQ", "db: not a system that Althing replaces")
                .contains("registry: these ports are gone: 9849, 8080", "No initial data of Nacos")
                .doesNotContain("share one store", "accepts any password");
    }

    /// The README leaves out some keys of the new service.
    @Test
    void theReadmeShowsARealConversion() throws IOException {
        String[] blocks = Files.readString(Path.of("../../README.md")).split("```yaml\n", -1);
        convert(blocks[1].split("```", 2)[0], "--redis");

        Map<?, ?> shown = (Map<?, ?>) ((Map<?, ?>) yaml(blocks[2].split("```", 2)[0])).get("services");
        Map<?, ?> real = (Map<?, ?>) ((Map<?, ?>) yaml(converted())).get("services");
        assertThat(shown.keySet()).isEqualTo(real.keySet());
        shown.forEach((service, keys) -> ((Map<?, ?>) keys)
                .forEach((key, value) -> assertThat(value).isEqualTo(((Map<?, ?>) real.get(service)).get(key))));
    }

    @Test
    void theImageIsThatOfThisRelease() throws IOException {
        convert("services: {zk: {image: zookeeper}}");
        String image = converted().replaceFirst("(?s).*image: (\\S+).*", "$1");
        assertThat(Path.of("../../ops/compose/compose.yaml")).content().contains(":-" + image + "}");
    }

    @Test
    void dependantsWaitForAlthingAndForWhatTheMiddlewareWaitedFor() throws IOException {
        convert("""
                services:
                  db: {image: mysql}
                  nacos: {image: nacos/nacos-server, depends_on: {db: {condition: service_healthy}}}
                  seata: {image: apache/seata-server, depends_on: [nacos]}
                  shop: {image: shop, depends_on: [seata, mail], links: [nacos, "seata:tc", mail]}
                  mail: {image: mail, depends_on: {nacos: {condition: service_started, required: false}}}
                  sidecar: {image: busybox, network_mode: "service:nacos"}
                """);
        expect("shop.depends_on", """
                {db: {condition: service_healthy}, mail: {condition: service_started},
                 althing: {condition: service_healthy}}""");
        expect("shop.links", "['althing:nacos', 'althing:tc', mail]");
        expect("mail.depends_on", "althing: {condition: service_healthy, required: false}");
        expect("sidecar.network_mode", "service:althing");
        expect("althing.depends_on", "null");
    }

    @Test
    void commentsAnchorsVariablesAndProfilesSurvive() throws IOException {
        write(".env", "ZK=bitnami/zookeeper # a comment\nexport INNER='2182'\nFROM_SHELL=file\n");
        convert("""
                x-app: &app
                  depends_on: [zk]
                services:
                  zk:
                    image: ${ZK:-other}:${TAG:-3.9}
                    container_name: ${FROM_SHELL}-zk${UNSET:+-no}
                    profiles: [infra]
                    logging: &logs {driver: local}
                    environment: {ZOO_PORT_NUMBER: $INNER}
                    ports: ["${OUTER:-2181}:${INNER}"]
                  # 商店
                  shop:
                    <<: *app
                    image: shop:${TAG}
                    logging: *logs
                    networks: {default: }
                    environment:
                      MODE: 0755 # stays octal
                      PRICE: "$$5"
                """);
        expect("althing.profiles", "[infra]");
        expect("althing.command", "['--protocols=zookeeper', '--zookeeper-listen-urls=tcp://0.0.0.0:2182']");
        expect("althing.networks.default.aliases", "[zk, shell-zk]");
        expect("shop.depends_on", "althing: {condition: service_healthy}");
        expect("shop.logging", "driver: local");
        expect("shop.networks", "default: null");
        assertThat(converted())
                .contains("# 商店", "<<: *app", "shop:${TAG}", "MODE: 0755 # stays octal", "\"$$5\"")
                .contains("\"${OUTER:-2181}:${INNER}\"");
    }

    @Test
    void dumpsThatADatabaseMountsOrCopiesGoToInit() throws IOException {
        write("mounted/config.sql", NACOS_DUMP);
        write("mounted/shop.sql", "CREATE TABLE orders (id int);\nINSERT INTO orders VALUES (1);\n");
        write(
                "built/db/config.sql",
                NACOS_DUMP.substring(NACOS_DUMP.indexOf("INSERT")).replace("(1, 'shop", "(2, 'pay"));
        write("built/dockerfile", "FROM mysql:5.7\nADD ./db/*.sql /docker-entrypoint-initdb.d/\n");
        Path loose = write("files/shop.yml", "a: 2").getParent();
        convert("""
                services:
                  nacos: {image: nacos/nacos-server}
                  one: {image: mysql, volumes: ["./mounted:/docker-entrypoint-initdb.d:ro"]}
                  two: {build: {context: ./built}}
                """, "--init", "dev/shop=" + loose);
        expect("althing.command", """
                [--protocols=nacos, --init=/init/config.sql, --init=/init/2/config.sql,
                 --init=dev/shop=/init/files]""");
        expect("althing.volumes", """
                - althing-data:/var/lib/althing
                - {type: bind, source: ./mounted/config.sql, target: /init/config.sql, read_only: true}
                - {type: bind, source: ./built/db/config.sql, target: /init/2/config.sql, read_only: true}
                - {type: bind, source: ./files, target: /init/files, read_only: true}""");
    }

    @Test
    void aDumpThatTheMemberWouldRefuseIsRefusedWithItsLine() throws IOException {
        Path cut = write("sql/cut.sql", NACOS_DUMP.substring(0, NACOS_DUMP.indexOf("a: 1")));
        assertThat(run("services: {nacos: {image: nacos-server}}", "--init", cut.toString()))
                .isEqualTo(1);
        assertThat(output).contains("cut.sql:2");
        assertThat(run("""
                services:
                  nacos: {image: nacos-server}
                  db: {image: mysql, volumes: ["./sql:/docker-entrypoint-initdb.d"]}
                """)).isEqualTo(1);
        assertThat(output).contains("cut.sql:2");
        assertThat(folder.resolve("compose.althing.yml")).doesNotExist();
    }

    @Test
    void keyspaceNotificationsOfRedisAreNotDroppedInSilence() throws IOException {
        convert("""
                services:
                  cache: {image: "redis:7", command: redis-server --notify-keyspace-events Ex}
                """, "--redis");
        assertThat(output.replaceAll("\\s+", " ")).contains("`redis-cli CONFIG SET notify-keyspace-events Ex`");
    }

    @Test
    void onTheHostsNetworkOnlyTheOldPortsAreOpenedAndTheFixedAddressStays() throws IOException {
        write("broker.conf", "#brokerIP1=10.9.9.9\nbrokerIP1 = 192.168.7.7\nautoCreateTopicEnable=false\n");
        convert("""
                services:
                  names: {image: rocketmq, network_mode: host, command: [sh, mqnamesrv]}
                  broker: {image: rocketmq, network_mode: host, command: sh mqbroker,
                    volumes: ["./broker.conf:/b.conf"]}
                  tc: {image: seata-server, network_mode: host,
                    environment: [TZ, SEATA_IP=192.168.7.7, SEATA_PORT=8092]}
                  cache: {image: "redis:7", network_mode: host, command: redis-server --requirepass hunter2}
                  zk: {image: zookeeper}
                """, "--redis");
        expect("althing.network_mode", "host");
        expect("althing.ports", "null");
        expect("althing.command", """
                - serve
                - --listen=0.0.0.0
                - --protocols=redis,rocketmq,seata
                - --listen-client-urls=http://127.0.0.1:2379
                - --seata-listen-urls=tcp://0.0.0.0:8092
                - --rocketmq-classic-listen-urls=tcp://0.0.0.0:9876,tcp://0.0.0.0:10911
                - --rocketmq-listen-urls=
                - --advertise=seata@192.168.7.7:8092
                - --rocketmq-create-topics=false
                - --advertise=rocketmq-classic@192.168.7.7:10911""");
        assertThat(output)
                .contains("accepts any password, whereas a login was required by cache", "zk: its network mode differs")
                .doesNotContain("hunter2");
    }

    @Test
    void aBrokerIsAdvertisedWhereTheHostReachesIt() throws IOException {
        write("broker.conf", "brokerIP1=172.20.0.4\n");
        convert("""
                services:
                  names: {image: rocketmq, command: sh mqnamesrv, ports: ["19876:9876"]}
                  broker: {image: rocketmq, command: sh mqbroker, volumes: ["./broker.conf:/b.conf"]}
                """);
        assertThat(converted()).contains("rocketmq-classic@127.0.0.1:19876").doesNotContain("172.20.0.4");
        assertThat(output).contains("172.20.0.4 looks like the address of a container");
    }

    @Test
    void aSecondFixedAddressIsReportedOrKeepsItsService() throws IOException {
        convert("""
                services:
                  nacos: {image: nacos-server, networks: {inner: {ipv4_address: 10.5.0.2, aliases: [registry]}}}
                  tc: {image: seata-server, networks: {inner: {ipv4_address: 10.5.0.3}, outer: }}
                  zk: {image: zookeeper, networks: {inner: {ipv4_address: 10.5.0.4}}}
                  kafka: {image: kafka, environment: {ZK: "10.5.0.4:2181", OTHER: 10.5.0.33}}
                """);
        expect("althing.networks", """
                {inner: {aliases: [nacos, registry, tc], ipv4_address: 10.5.0.2}, outer: {aliases: [tc]}}""");
        assertThat(output).contains("tc: the address 10.5.0.3 is gone", "zk: kafka uses its address 10.5.0.4");
    }

    @Test
    void anEnsembleBecomesOneServiceWithAllItsPorts() throws IOException {
        convert("""
                services:
                  e1: {image: quay.io/coreos/etcd, ports: ["2379:2379", "2380:2380"], volumes: ["one:/etcd-data/data"]}
                  e2: {extends: e1, ports: ["22379:2379"]}
                """);
        expect("althing.ports", "['2379:2379', '22379:2379']");
        assertThat(output).contains("e1, e2 now share one store", "the data in one is not copied");
    }

    @Test
    void anotherPortForEtcdDoesNotLeaveTheOtherProtocolsOnLoopback() throws IOException {
        convert("""
                services:
                  etcd: {image: etcd, command: "etcd --listen-client-urls http://0.0.0.0:4001"}
                  zk: {image: zookeeper}
                """);
        expect("althing.command", """
                - --listen=0.0.0.0
                - --published-at=127.0.0.1
                - --protocols=zookeeper
                - --listen-client-urls=http://0.0.0.0:2379,http://0.0.0.0:4001""");
    }

    @Test
    void anOwnBuildIsRecognisedByItsDockerfileOrItsNameAndPortOrTheOption() throws IOException {
        write("tc/Dockerfile", "FROM maven AS build\nFROM --platform=linux/amd64 apache/seata-server:2.5.0\n");
        convert("""
                services:
                  tc: {build: ./tc, image: ours}
                  zk: {image: shop/shop-zookeeper, ports: ["2181:2181"]}
                  register: {image: register, ports: ["8848:8848"]}
                """, "--as", "register=nacos");
        expect("althing.command", "['--protocols=nacos,seata,zookeeper']");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            x: {image: redis}                                              | --replace  | pass --redis
            x: {image: redis}, y: {image: valkey/valkey}                   | --redis    | several Redis servers
            x: {image: redis, command: redis-server --cluster-enabled yes} | --redis    | Redis Cluster
            x: {image: redis, command: redis-server s.conf --sentinel}     | --redis    | Sentinel
            x: {image: redis, command: redis-cli -h a ping}                | --redis    | runs a client of Redis
            x: {image: rocketmq, command: sh mqadmin updateTopic}          | --replace  | runs a client of RocketMQ
            x: {image: rocketmq}, y: {image: rocketmq}                     | --keep=y   | belongs with y
            x: {image: demo-nacos, ports: ["80:80"]}                       | --replace  | not a system
            x: {image: register, ports: ["8848:8848"]}                     | --replace  | pass --as x=nacos
            x: {image: $UNSET}                                             | --replace  | variable for its image
            x: {extends: {file: other.yml, service: nacos}}                | --replace  | in another file
            x: {image: etcd, command: etcd --cert-file=/a.pem}             | --replace  | serves TLS
            x: {image: nacos-server, network_mode: none}                   | --replace  | network mode none
            x: {image: nacos-server}, y: {image: a, volumes_from: [x]}     | --replace  | y uses its volumes
            x: {image: nacos-server}, y: {image: a, extends: x}            | --replace  | y extends it
            x: {image: seata-server, environment: [SEATA_REGISTRY_TYPE=eureka]} | --replace | here: eureka
            x: {image: consul, command: agent -http-port 2379}             | --replace  | needs its port 2379
            """)
    void aServiceStaysWithItsReason(String services, String option, String reason) throws IOException {
        convert("services: {zk: {image: zookeeper}, " + services + "}", option);
        expect("althing.networks.default.aliases", "[zk]");
        assertThat(output).containsPattern("(?m)^  x.*" + reason);
    }

    @Test
    void neitherTheOriginalNorAnEarlierResultIsOverwrittenUnasked() throws IOException {
        String original = "services: {zk: {image: zookeeper}}";
        Files.setPosixFilePermissions(write("compose.yml", original), PosixFilePermissions.fromString("rw-r-----"));
        Files.createSymbolicLink(folder.resolve("link.yml"), Path.of("compose.yml"));
        assertThat(run(original, "--to=compose.yml", "--replace")).isEqualTo(2);
        assertThat(run(original, "--to=link.yml", "--replace")).isEqualTo(2);
        write("compose.althing.yml", "edited");
        assertThat(run(original)).isEqualTo(1);
        assertThat(converted()).isEqualTo("edited");
        convert(original, "--replace");
        assertThat(Files.getPosixFilePermissions(folder.resolve("compose.althing.yml")))
                .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            services: {a: {image: mysql}}                     | --replace   | no service of
            services: {a: [secret}                            | --replace   | compose.yml:1 is not valid YAML
            zk: {image: zookeeper}                            | --replace   | has no section `services`
            services: {a: {image: etcd}, a: {image: b}}       | --replace   | repeats the key a
            services: {a: {image: etcd}, althing: {image: b}} | --replace   | already has the service althing
            services: {a: {image: etcd}}                      | --keep=b    | has no service b; --keep and --as accept a
            services: {a: {image: etcd}}                      | --as=a=mq   | use one of nacos
            services: {a: {image: etcd}}                      | --init=none | does not exist
            """)
    void aRefusalWritesNothing(String original, String option, String message) throws IOException {
        assertThat(run(original, option)).isNotZero();
        assertThat(output).contains(message).doesNotContain("secret");
        assertThat(folder.toFile().list()).containsExactly("compose.yml");
    }
}
