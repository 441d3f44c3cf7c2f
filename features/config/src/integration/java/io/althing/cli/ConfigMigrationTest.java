package io.althing.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `migrate from nacos` and `migrate from apollo`. Their servers are in no package registry: a
/// member stands in for a running Nacos, and the other inputs have the forms that the sources of
/// Nacos and Apollo write.
class ConfigMigrationTest {
    private static final String METADATA = """
            metadata:
            - appName: null
              dataId: orders.yaml
              desc: null
              group: DEFAULT_GROUP
              type: yaml
            - {appName: '', dataId: cipher-key, desc: '1', group: DEFAULT_GROUP, type: text}
            """;

    private static TestCluster cluster;
    private static HttpClient http;

    @TempDir
    Path folder;

    private static TestCluster member() {
        return TestCluster.inJvm(1).withProtocols("nacos", "apollo").startAll();
    }

    @BeforeAll
    static void start() {
        cluster = member();
        http = HttpClient.newHttpClient();
    }

    @AfterAll
    static void stop() {
        http.close();
        cluster.close();
    }

    private static String address(TestCluster members, String protocol) {
        return "127.0.0.1:" + members.protocolPort(0, protocol);
    }

    private static String send(String method, String url) {
        var request =
                HttpRequest.newBuilder(URI.create("http://" + url)).method(method, HttpRequest.BodyPublishers.noBody());
        return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    private static CliRunner.Ran migrate(String system, String... arguments) {
        List<String> all = new ArrayList<>(List.of("migrate", "from", system));
        all.addAll(List.of(arguments));
        if (system.equals("nacos")) {
            all.addAll(List.of("--to", address(cluster, "nacos")));
        }
        return CliRunner.of(cluster).run(all.toArray(String[]::new));
    }

    private String zip(String... namesAndTexts) throws IOException {
        Path file = Files.createTempFile(folder, "export", ".zip");
        try (var zip = new ZipOutputStream(Files.newOutputStream(file))) {
            for (int i = 0; i < namesAndTexts.length; i += 2) {
                zip.putNextEntry(new ZipEntry(namesAndTexts[i]));
                zip.write(namesAndTexts[i + 1].getBytes(UTF_8));
            }
        }
        return file.toString();
    }

    private String nacosExport(String text) throws IOException {
        return zip("DEFAULT_GROUP/orders.yaml", text, "DEFAULT_GROUP/cipher-key", "secret", ".metadata.yml", METADATA);
    }

    @Test
    void anExportOfNacosMovesOnceAndReplacesOnlyOnRequest() throws IOException {
        String file = address(cluster, "nacos") + "/nacos/v1/cs/configs?tenant=prod&dataId=orders.yaml";
        String export = nacosExport("name: 订单\r\n");
        assertThat(migrate("nacos", export).err()).contains("--namespace");
        assertThat(migrate("nacos", export, "--namespace=prod", "--dry-run").out())
                .contains("would write 1", "encrypted files (1: prod/DEFAULT_GROUP/cipher-key)");
        assertThat(send("GET", file)).contains("not exist");
        assertThat(migrate("nacos", export, "--namespace=prod").out()).contains("wrote 1 items");
        assertThat(migrate("nacos", export, "--namespace=prod").out()).contains("wrote 0 items");
        assertThat(migrate("nacos", nacosExport("b"), "--namespace=prod").err()).contains("--replace");
        assertThat(send("GET", file)).isEqualTo("name: 订单\r\n");
    }

    @Test
    void aRunningNacosMovesWithItsNamespacesAndPersistentInstances() {
        try (var source = member()) {
            String from = address(source, "nacos") + "/nacos/v1";
            send("POST", from + "/console/namespaces?customNamespaceId=shop&namespaceName=Shop");
            send("POST", from + "/cs/configs?tenant=shop&group=g&dataId=a&content=1&type=json&appName=web");
            String instance = "/ns/instance?namespaceId=shop&groupName=g&serviceName=db&clusterName=east&ip=a&port=1";
            send("POST", from + instance + "&ephemeral=false&weight=0.5&enabled=false&metadata=k%3Dv");
            send("POST", from + instance + "2&metadata=preserved.heart.beat.timeout%3D600000");

            var ran = migrate("nacos", "--from", address(source, "nacos"));
            assertThat(ran.out()).as(ran.err()).contains("wrote 3 items", "ephemeral instances (1: db)");
            String to = address(cluster, "nacos") + "/nacos/v1";
            assertThat(send("GET", to + instance)).isEqualTo(send("GET", from + instance));
            assertThat(send("GET", to + "/console/namespaces")).contains("Shop");
        }
    }

    /// @param responses return JSON with single quotes for the path and query of a request
    private static HttpServer serve(UnaryOperator<String> responses) throws IOException {
        var source = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        source.createContext("/", exchange -> {
            String response = responses.apply(exchange.getRequestURI().toString());
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(response.replace('\'', '"').getBytes(UTF_8));
            exchange.close();
        });
        source.start();
        return source;
    }

    @Test
    void nothingIsWrittenToANacosThatListensWhereTheClusterIsExpected() throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        var nacos = serve(uri -> {
            requests.add(uri);
            return uri.contains("show=all") ? "null" : "{'status':'UP','data':[{'namespace':''}]}";
        });
        try {
            String to = "--to=127.0.0.1:" + nacos.getAddress().getPort();
            var ran = CliRunner.of(cluster).run("migrate", "from", "nacos", nacosExport("a"), "--namespace=prod", to);
            assertThat(ran.err()).contains("is not a member of Althing", "nothing was written");
            assertThat(requests).containsExactly("/nacos/v1/ns/operator/metrics");
        } finally {
            nacos.stop(0);
        }
    }

    /// The responses have the form of Nacos 1.4.8's.
    @Test
    void theDescriptionOfANamespaceMovesIfTheListLacksIt() throws IOException {
        String old = "'namespace':'old','namespaceShowName':'Old'";
        var source = serve(uri -> uri.endsWith("/console/namespaces?namespaceId=old&show=all")
                ? "{" + old + ",'namespaceDesc':'since 2019'}"
                : "{'data':[{'namespace':''},{" + old + "}],'serviceList':[],'pageItems':[]}");
        try {
            var ran = migrate("nacos", "--from=127.0.0.1:" + source.getAddress().getPort());
            assertThat(ran.out()).as(ran.err()).contains("wrote 1 items");
        } finally {
            source.stop(0);
        }
        assertThat(send("GET", address(cluster, "nacos") + "/nacos/v1/console/namespaces"))
                .contains("since 2019");
    }

    /// The responses have the form of Nacos 2.5.1's.
    @Test
    void filesMoveFromANamespaceThatNoOperatorHasCreated() throws IOException {
        String file = "{'tenant':'unlisted','group':'g','dataId':'a','content':'found','type':'text'}";
        var source = serve(uri -> {
            String items = uri.matches(".*(tenant=unlisted|search=blur&tenant=\\*)") ? file : "";
            String lists = "{'data':[{'namespace':''}],'serviceList':[],'pageItems':[" + items + "]}";
            return uri.contains("show=all") ? file : lists;
        });
        try {
            String from = "--from=127.0.0.1:" + source.getAddress().getPort();
            assertThat(migrate("nacos", from, "--namespace=unlisted", "--dry-run")
                            .out())
                    .contains("would write 1");
            assertThat(migrate("nacos", from, "--namespace=other").err()).contains("no namespace with the id other");
            assertThat(migrate("nacos", from).out()).contains("wrote 1 items");
        } finally {
            source.stop(0);
        }
        assertThat(send("GET", address(cluster, "nacos") + "/nacos/v1/cs/configs?tenant=unlisted&group=g&dataId=a"))
                .isEqualTo("found");
    }

    @Test
    void anExportOfApolloMovesWithItsPublicNamespaces() throws IOException {
        String export = zip(
                "base+common.appnamespace.metadata", "{\"name\":\"common\",\"appId\":\"base\",\"isPublic\":true}",
                "ann/base/app.metadata", "{}",
                "ann/base/PRO/default.cluster.metadata", "{}",
                "ann/base/PRO/base+default+common.properties",
                        "[{\"key\":\"\",\"comment\":\"#\"},"
                                + "{\"key\":\"a b\",\"value\":\" 一\\n\\\\\"},{\"key\":\"c\",\"value\":\"1\"}]",
                "ann/shop/PRO/shop+default+common.properties", "[{\"key\":\"c\",\"value\":\"2\"}]",
                "ann/shop/PRO/shop+east+limits.yml", "[{\"key\":\"content\",\"value\":\"a: 1\"}]");
        var ran = migrate("apollo", export);
        assertThat(ran.out()).as(ran.err()).contains("wrote 4 items");
        String files = address(cluster, "apollo") + "/pro/configfiles/json/shop/";
        assertThat(send("GET", files + "default/common")).isEqualTo("{\"a b\":\" 一\\n\\\\\",\"c\":\"2\"}");
        assertThat(send("GET", files + "east/limits.yml")).isEqualTo("{\"content\":\"a: 1\"}");
        assertThat(migrate("apollo", export).out()).contains("wrote 0 items");
    }

    @Test
    void aRunningApolloMovesWithItsReleasesAndAccessKeys() throws IOException {
        String namespaces = "/apps/Books/clusters/default/namespaces";
        var responses = Map.of(
                "/apps",
                "[{\"appId\":\"Books\"}]",
                "/apps/Books/appnamespaces",
                "[{\"name\":\"application\",\"public\":false}]",
                "/apps/Books/accesskeys",
                "[{\"id\":7,\"secret\":\"s3\",\"enabled\":true},{\"id\":8,\"secret\":\"s4\",\"enabled\":false}]",
                "/apps/Books/clusters",
                "[{\"name\":\"default\"}]",
                namespaces,
                "[{\"namespaceName\":\"application\"},{\"namespaceName\":\"new\"}]",
                namespaces + "/application/releases/latest",
                "{\"configurations\":\"{\\\"a\\\":\\\"1\\\"}\"}",
                namespaces + "/application/branches",
                "{\"clusterName\":\"20260101-1\"}");
        var ran = migrateFromAdminService(responses);
        assertThat(ran.out())
                .as(ran.err())
                .contains("wrote 2 items", "gray releases (1: Books/default/application)", "without a release (1:")
                .doesNotContain("s3");
        assertThat(send("GET", address(cluster, "apollo") + "/dev/configfiles/books/default/application"))
                .contains("a=1");
        assertThat(CliRunner.of(cluster)
                        .run("get", "--prefix", "apollo-access-key/dev/books/")
                        .out())
                .contains("s3")
                .doesNotContain("s4");
    }

    @Test
    void anOverrideThatWouldHideAPublicFileOfApolloIsRefused() throws IOException {
        String namespaces = "/apps/shop/clusters/default/namespaces";
        var ran = migrateFromAdminService(Map.ofEntries(
                Map.entry("/apps", "[{\"appId\":\"ops\"},{\"appId\":\"shop\"}]"),
                Map.entry("/apps/ops/appnamespaces", "[{\"name\":\"db.yml\",\"public\":true}]"),
                Map.entry("/apps/ops/accesskeys", "[]"),
                Map.entry("/apps/ops/clusters", "[]"),
                Map.entry("/apps/shop/appnamespaces", "[]"),
                Map.entry("/apps/shop/accesskeys", "[]"),
                Map.entry("/apps/shop/clusters", "[{\"name\":\"default\"}]"),
                Map.entry(namespaces, "[{\"namespaceName\":\"db.yml\"}]"),
                Map.entry(namespaces + "/db.yml/releases/latest", "{\"configurations\":\"{\\\"a\\\":\\\"1\\\"}\"}")));
        assertThat(ran.err()).contains("db.yml", "would hide the public file", "nothing was written");
    }

    /// Migrates from a server that has these responses, by their paths.
    private CliRunner.Ran migrateFromAdminService(Map<String, String> responses) throws IOException {
        var source = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        source.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody()
                    .write(responses
                            .getOrDefault(exchange.getRequestURI().getPath(), "")
                            .getBytes(UTF_8));
            exchange.close();
        });
        source.start();
        try {
            return migrate(
                    "apollo", "--from", "127.0.0.1:" + source.getAddress().getPort(), "--environment=DEV");
        } finally {
            source.stop(0);
        }
    }

    @Test
    void damagedAndForeignFilesAreRefusedBeforeAnyWrite() throws IOException {
        String ofApollo = zip("o/a/PRO/a+default+x.properties", "[{\"key\":\"k\",\"value\":\"v\"}]");
        String ofNacos = nacosExport("a");
        String lacking = zip("DEFAULT_GROUP/orders.yaml", "a", ".metadata.yml", METADATA);
        for (String file : List.of(ofApollo, lacking, cut(ofNacos), changed(ofNacos))) {
            assertThat(migrate("nacos", file, "--namespace=bad").err())
                    .contains("no valid export", "nothing was written");
        }
        for (String file : List.of(ofNacos, cut(ofApollo), changed(ofApollo))) {
            assertThat(migrate("apollo", file).err()).contains("no valid export", "nothing was written");
        }
        assertThat(migrate("nacos", "--from", address(cluster, "apollo")).err()).contains("404", "nothing was written");
        assertThat(migrate("apollo", "--from", address(cluster, "nacos")).err()).contains("404", "nothing was written");
        assertThat(send("GET", address(cluster, "nacos") + "/nacos/v1/console/namespaces"))
                .doesNotContain("bad");
        assertThat(send("GET", address(cluster, "apollo") + "/pro/configs/a/default/x"))
                .contains("404");
    }

    private static String cut(String file) throws IOException {
        byte[] bytes = Files.readAllBytes(Path.of(file));
        return Files.write(Path.of(file + ".cut"), Arrays.copyOf(bytes, bytes.length - 30))
                .toString();
    }

    /// Changes the first byte behind the header and the name of the first entry.
    private static String changed(String file) throws IOException {
        byte[] bytes = Files.readAllBytes(Path.of(file));
        bytes[30 + bytes[26] + 1] ^= 1;
        return Files.write(Path.of(file + ".changed"), bytes).toString();
    }
}
