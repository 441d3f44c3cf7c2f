package io.althing.compatibility.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import com.ctrip.framework.apollo.Config;
import com.ctrip.framework.apollo.ConfigService;
import com.ctrip.framework.apollo.core.enums.ConfigFileFormat;
import com.ctrip.framework.apollo.openapi.client.ApolloOpenApiClient;
import com.ctrip.framework.apollo.openapi.dto.NamespaceReleaseDTO;
import com.ctrip.framework.apollo.openapi.dto.OpenAppNamespaceDTO;
import com.ctrip.framework.apollo.openapi.dto.OpenItemDTO;
import com.ctrip.framework.apollo.openapi.dto.OpenReleaseDTO;
import com.google.gson.JsonParser;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.TestCluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Apollo's clients for programs and for scripts, against a cluster that requires access keys. The
/// client for programs has one configuration for the whole process, so all tests share the cluster.
/// Each has an application of its own, as a client that waits for changes does not notice further
/// namespaces before it asks again.
@Tag("extended")
class ApolloClientTest {
    private static final int SECONDS_MAX = 60;
    private static final String ENVIRONMENT = "DEFAULT";
    private static final String CLUSTER = "default";
    private static final String IP = "10.0.0.7";

    @TempDir
    static Path cache;

    private static TestCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster =
                TestCluster.inJvm(3, "--bcrypt-cost=4").withProtocols("apollo").startAll();
        createUsers("orders", "books", "shop", "stock", "payments");
        System.setProperty(
                "apollo.config-service",
                IntStream.range(0, cluster.size())
                        .mapToObj(ApolloClientTest::address)
                        .collect(Collectors.joining(",")));
        System.setProperty("apollo.cache-dir", cache.toString());
        System.setProperty("apollo.longPollingInitialDelayInMills", "0");
        System.setProperty("apollo.readTimeout", "60000");
        System.setProperty("host.ip", IP);
        System.setProperty("app.id", "orders");
        System.setProperty("apollo.access-key.secret", accessKey("orders"));
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    private static String address(int member) {
        return "http://127.0.0.1:" + cluster.protocolPort(member, "apollo");
    }

    /// Each application may read its own namespaces.
    private static void createUsers(String... applications) throws Exception {
        var hashed = new CompletableFuture<String>();
        try (var hasher = new PasswordHasher(4, Thread::new)) {
            hasher.hash("1", hashed::complete);
            String hash = hashed.get(SECONDS_MAX, TimeUnit.SECONDS);
            write(new AuthChange.AddUser("root", hash));
            write(new AuthChange.GrantRole("root", "root"));
            for (String application : applications) {
                var own = KeyRange.prefix(Bytes.utf8("config/default/" + application + "/"));
                write(new AuthChange.AddUser(application, hash));
                write(new AuthChange.AddRole(application));
                write(new AuthChange.GrantPermission(
                        application, new RangePermission(RangePermission.Access.READ, own)));
                write(new AuthChange.GrantRole(application, application));
            }
            write(new AuthChange.Enable(Bytes.utf8("key")));
        }
        for (String application : applications) {
            System.setProperty("apollo.accesskey." + application + ".secret", accessKey(application));
        }
    }

    private static void write(AuthChange change) throws Exception {
        var applied = new CompletableFuture<Object>();
        cluster.member(0).write(change, applied::complete);
        assertThat(applied.get(SECONDS_MAX, TimeUnit.SECONDS))
                .asString()
                .doesNotContain(CommandResult.Failed.class.getSimpleName());
    }

    private static String accessKey(String application) throws Exception {
        String keys = call("GET", "/apps/" + application + "/envs/DEV/accesskeys", "");
        return JsonParser.parseString(keys)
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .get("secret")
                .getAsString();
    }

    /// Calls of the open API that Apollo's client for it lacks.
    private static String call(String method, String path, String body) throws Exception {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(URI.create(address(cluster.leader()) + "/openapi/v1" + path))
                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                    .header("Authorization", "root:1")
                    .build();
            var response = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            return response.body();
        }
    }

    private static ApolloOpenApiClient scripts() {
        return ApolloOpenApiClient.newBuilder()
                .withPortalUrl(address(cluster.leader()))
                .withToken("root:1")
                .withReadTimeout(SECONDS_MAX * 1_000)
                .build();
    }

    private static void create(String application, String name, String format, boolean isPublic) {
        var namespace = new OpenAppNamespaceDTO();
        namespace.setAppId(application);
        namespace.setName(name);
        namespace.setFormat(format);
        namespace.setPublic(isPublic);
        namespace.setDataChangeCreatedBy("apollo");
        scripts().createAppNamespace(namespace);
    }

    private static OpenReleaseDTO release(String application, String namespace, String key, String value) {
        var scripts = scripts();
        var item = new OpenItemDTO();
        item.setKey(key);
        item.setValue(value);
        item.setDataChangeCreatedBy("apollo");
        scripts.createOrUpdateItem(application, ENVIRONMENT, CLUSTER, namespace, item);
        var release = new NamespaceReleaseDTO();
        release.setReleaseTitle("a test");
        release.setReleasedBy("apollo");
        return scripts.publishNamespace(application, ENVIRONMENT, CLUSTER, namespace, release);
    }

    /// The values of a key as a program hears of them.
    private static BlockingQueue<String> changes(Config config, String key) {
        var values = new LinkedBlockingQueue<String>();
        config.addChangeListener(change -> {
            if (change.isChanged(key)) {
                values.add(change.getChange(key).getNewValue());
            }
        });
        return values;
    }

    private static String next(BlockingQueue<String> values) throws InterruptedException {
        return values.poll(SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Test
    void aProgramHearsOfReleasesAndRollbacks() throws Exception {
        release("books", "application", "limit", "1");
        Config config = ConfigService.getConfig("books", "application");
        assertThat(config.getIntProperty("limit", 0)).isEqualTo(1);
        var limits = changes(config, "limit");
        var second = release("books", "application", "limit", "2");
        assertThat(next(limits)).isEqualTo("2");
        scripts().rollbackRelease(ENVIRONMENT, second.getId(), "apollo");
        assertThat(next(limits)).isEqualTo("1");
        assertThat(scripts()
                        .getLatestActiveRelease("books", ENVIRONMENT, CLUSTER, "application")
                        .getConfigurations())
                .containsEntry("limit", "1");
    }

    @Test
    void aProgramReadsOtherFiles() {
        create("orders", "limits", "yml", false);
        release("orders", "limits.yml", "content", "limits:\n  orders: 5\n");
        assertThat(ConfigService.getConfig("limits.yml").getProperty("limits.orders", ""))
                .isEqualTo("5");
        assertThat(scripts()
                        .getNamespace("orders", ENVIRONMENT, CLUSTER, "limits.yml")
                        .getFormat())
                .isEqualTo("yml");
        release("orders", "prices.json", "content", "{\"tea\": 3}");
        assertThat(ConfigService.getConfigFile("prices", ConfigFileFormat.JSON).getContent())
                .isEqualTo("{\"tea\": 3}");
    }

    @Test
    void aProgramReadsACreatedItemWithNamesInAnotherCase() {
        create("orders", "Routes", "yaml", false);
        var item = new OpenItemDTO();
        item.setKey("content");
        item.setValue("key: ${secret:changeme}");
        item.setDataChangeCreatedBy("apollo");
        scripts().createItem("Orders", ENVIRONMENT, CLUSTER, "routes.yaml", item);
        var release = new NamespaceReleaseDTO();
        release.setReleaseTitle("a test");
        release.setReleasedBy("apollo");
        scripts().publishNamespace("Orders", ENVIRONMENT, CLUSTER, "routes.yaml", release);
        System.setProperty("apollo.accesskey.ORDERS.secret", System.getProperty("apollo.access-key.secret"));
        assertThat(ConfigService.getConfig("ORDERS", "ROUTES.yaml").getProperty("key", ""))
                .isEqualTo("${secret:changeme}");
    }

    @Test
    void aProgramInheritsFromAPublicNamespace() throws Exception {
        create("platform", "redis", "properties", true);
        release("platform", "redis", "host", "db1");
        release("shop", "redis", "port", "1");
        Config config = ConfigService.getConfig("shop", "redis");
        assertThat(config.getProperty("host", "")).isEqualTo("db1");
        assertThat(config.getProperty("port", "")).isEqualTo("1");
        var hosts = changes(config, "host");
        release("platform", "redis", "host", "db2");
        assertThat(next(hosts)).isEqualTo("db2");
    }

    @Test
    void aProgramWithTheAddressOfTheRuleGetsAGrayRelease() throws Exception {
        release("stock", "application", "mode", "old");
        Config config = ConfigService.getConfig("stock", "application");
        var modes = changes(config, "mode");
        String path = "/envs/default/apps/stock/clusters/default/namespaces/application/branches";
        String branch = JsonParser.parseString(call("POST", path + "?operator=apollo", ""))
                .getAsJsonObject()
                .get("clusterName")
                .getAsString();
        call("PUT", path + "/" + branch + "/rules", "{\"ruleItems\":[{\"clientIpList\":[\"" + IP + "\"]}]}");
        call(
                "POST",
                path.replace("clusters/default", "clusters/" + branch).replace("branches", "items"),
                "{\"key\":\"mode\",\"value\":\"new\"}");
        call("POST", path + "/" + branch + "/releases", "{\"releaseTitle\":\"a test\"}");
        assertThat(next(modes)).isEqualTo("new");
        call("DELETE", path + "/" + branch + "?operator=apollo", "");
        assertThat(next(modes)).isEqualTo("old");
    }

    /// [ApolloCrashTest] kills one.
    @Test
    void aProgramHearsOfReleasesWhenALeaderIsCutOff() throws Exception {
        release("payments", "application", "limit", "1");
        var limits = changes(ConfigService.getConfig("payments", "application"), "limit");
        int leader = cluster.leader();
        cluster.cut(leader);
        try {
            release("payments", "application", "limit", "2");
            assertThat(next(limits)).isEqualTo("2");
        } finally {
            cluster.heal(leader);
        }
    }
}
