package io.althing.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.althing.client.Althing;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigFile.Format;
import io.althing.client.config.ConfigName;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two properties of all protocols for configuration: a text is read as it was published, and two
/// names of a protocol never stand for one namespace. The member has no master key.
@Timeout(300)
@Tag("extended")
class ConfigRoundTripTest {
    private static final int SEEDS = 2 * Integer.getInteger("althing.effort", 1);
    private static final String FORM = "application/x-www-form-urlencoded";

    /// Each of them has a meaning in a format, a URL, a form or another product.
    private static final List<String> PIECES = List.of(
            "key: ${secret:changeme}",
            "jwt: {secret: abc, ttl: 3}",
            "{secret:",
            "${cipher:1:none}",
            "{cipher}AQB4",
            "x;y=1",
            "#",
            "?",
            "&",
            "+",
            "%",
            "%41",
            "=",
            "path=C:\\users\\x",
            "\\u0041",
            "\\",
            "\"",
            "'",
            "}",
            "$1",
            "<a>",
            " ",
            "\t",
            "\n",
            "\r\n",
            "\r",
            "\0",
            "\uFEFF",
            "\u2028",
            "é",
            "配置",
            "😀");

    /// Names that a mapping could confuse.
    private static final List<String> NAMES = List.of(
            "default",
            "Default",
            "@default",
            "public",
            "null",
            "a",
            "A",
            "a.properties",
            "a..properties",
            "a.properties.properties",
            "a.json",
            "a..json",
            "a.txt",
            "application",
            "application.json",
            "a;b",
            "a#b",
            "a+b",
            "a b",
            "a%20b",
            "a,b",
            "a/b",
            "default-canary",
            ".",
            "..");

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static TestCluster cluster;
    private static Althing althing;

    private interface Writer {
        void publish(ConfigName name, String text) throws Exception;
    }

    private interface Reader {
        String read(ConfigName name) throws Exception;
    }

    @BeforeAll
    static void start() {
        cluster = TestCluster.inJvm(1).withProtocols("nacos", "apollo").startAll();
        althing = cluster.connect();
    }

    @AfterAll
    static void close() {
        HTTP.close();
        althing.close();
        cluster.close();
    }

    private static HttpResponse<String> send(String method, String url, String type, String body) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url))
                .header("Content-Type", type)
                .method(method, BodyPublishers.ofString(body));
        return HTTP.send(request.build(), BodyHandlers.ofString(UTF_8));
    }

    private static HttpResponse<String> nacos(String method, String path, String form) throws Exception {
        return send(method, "http://127.0.0.1:" + cluster.protocolPort(0, "nacos") + "/nacos" + path, FORM, form);
    }

    private static HttpResponse<String> apollo(String method, String path, Map<String, String> body) throws Exception {
        String url = "http://127.0.0.1:" + cluster.protocolPort(0, "apollo") + path;
        return send(method, url, "application/json", new Gson().toJson(body));
    }

    private static String ok(HttpResponse<String> response) {
        assertThat(response.statusCode())
                .as("%s: %s", response.uri(), response.body())
                .isEqualTo(200);
        return response.body();
    }

    private static JsonObject json(HttpResponse<String> response) {
        return JsonParser.parseString(ok(response)).getAsJsonObject();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    private static String query(ConfigName name) {
        return "?group=" + name.application() + "&dataId=" + name.name();
    }

    private static String ctl(byte[] in, String... arguments) {
        var ran = CliRunner.of(cluster).piping(in).run(arguments);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    private static String ctl(String... arguments) {
        return ctl(new byte[0], arguments);
    }

    private static void publish(ConfigName name, Format format, String text) {
        var publication = new Publication(name, new ConfigFile(format, text), ConfigAdmin.ANY);
        althing.configAdmin().publish(List.of(publication), "").await();
    }

    /// @return false if Apollo's API refuses one of the names
    private static boolean release(String application, String inCluster, String name, String key, String value)
            throws Exception {
        String path = "/openapi/v1/envs/default/apps/%s/clusters/%s/namespaces/%s"
                .formatted(encoded(application), encoded(inCluster), encoded(name));
        var put = apollo("PUT", path + "/items/" + key + "?createIfNotExists=true", Map.of("value", value));
        if (put.statusCode() == 400) {
            return false;
        }
        ok(put);
        ok(apollo("POST", path + "/releases", Map.of("releaseTitle", "a test")));
        return true;
    }

    private static String item(String application, String inCluster, String name, String key) throws Exception {
        String path = "/configs/%s/%s/%s".formatted(encoded(application), encoded(inCluster), encoded(name));
        return json(apollo("GET", path, Map.of()))
                .getAsJsonObject("configurations")
                .get(key)
                .getAsString();
    }

    private static Map<String, Writer> writers(Path folder) {
        var writers = new LinkedHashMap<String, Writer>();
        writers.put("curl -d", (name, text) -> {
            // Only what ends a value or begins an escape is encoded.
            String raw = text.replace("%", "%25").replace("&", "%26").replace("+", "%2B");
            ok(nacos("POST", "/v1/cs/configs", query(name).substring(1) + "&content=" + raw));
        });
        writers.put(
                "Nacos 2",
                (name, text) ->
                        ok(nacos("POST", "/v2/cs/config" + query(name), "content=" + URLEncoder.encode(text, UTF_8))));
        writers.put(
                "Nacos 3",
                (name, text) -> ok(nacos(
                        "POST",
                        "/v3/admin/cs/config" + query(name) + "&content="
                                + encoded(text).replace("%3B", ";"),
                        "")));
        writers.put(
                "Apollo",
                (name, text) -> assertThat(release(name.application(), "default", name.name(), "content", text))
                        .isTrue());
        writers.put("SDK", (name, text) -> publish(name, Format.YAML, text));
        writers.put(
                "ctl publish",
                (name, text) -> ctl(
                        text.getBytes(UTF_8),
                        "config",
                        "publish",
                        "--app",
                        name.application(),
                        "-n",
                        name.name(),
                        "--format",
                        "yaml",
                        "-"));
        writers.put("ctl import", (name, text) -> {
            write(folder.resolve(name.path()), text);
            ctl("config", "import", folder.toString());
            Files.delete(folder.resolve(name.path()));
        });
        return writers;
    }

    private static void write(Path file, String text) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private static Map<String, Reader> readers() {
        return Map.of(
                "Nacos 1", name -> ok(nacos("GET", "/v1/cs/configs" + query(name), "")),
                "Nacos 2",
                        name -> json(nacos("GET", "/v2/cs/config" + query(name), ""))
                                .get("data")
                                .getAsString(),
                "Apollo", name -> item(name.application(), "default", name.name(), "content"),
                "Apollo raw", name -> ok(apollo("GET", "/configfiles/raw/texts/default/" + name.name(), Map.of())),
                "SDK", name -> althing.configs().read(name).await().text(),
                "ctl get", name -> ctl("config", "get", "--app", name.application(), "-n", name.name()));
    }

    /// The first text has all pieces.
    private static String text(int seed) {
        var random = new Random(seed);
        var text = new StringBuilder(seed == 0 ? String.join("", PIECES) : "");
        while (text.toString().isBlank() || random.nextInt(12) != 0) {
            text.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return text.toString();
    }

    @Test
    void aTextIsReadByAllProtocolsAsAnyOfThemPublishedIt(@TempDir Path folder) throws Exception {
        var name = ConfigName.of("texts", "file.yaml");
        int seed = 0;
        for (var writer : writers(folder).entrySet()) {
            for (int i = 0; i < SEEDS; i++) {
                int used = i == 0 ? 0 : ++seed;
                String text = text(used);
                writer.getValue().publish(name, text);
                for (var reader : readers().entrySet()) {
                    assertThat(reader.getValue().read(name))
                            .as("seed %d, from %s to %s", used, writer.getKey(), reader.getKey())
                            .isEqualTo(text);
                }
            }
        }
    }

    @Test
    void aFileOfPropertiesAndAnItemAreReadAsTheyWerePublished() throws Exception {
        var name = ConfigName.of("texts", "file.properties");
        for (int seed = 0; seed < 4 * SEEDS; seed++) {
            String text = text(seed);
            ok(nacos("POST", "/v1/cs/configs" + query(name), "type=properties&content=" + encoded(text)));
            var read = nacos("GET", "/v1/cs/configs" + query(name), "");
            assertThat(ok(read)).as("seed %d", seed).isEqualTo(text);
            assertThat(read.headers().firstValue("Config-Type")).contains("properties");

            assertThat(release("items", "default", "application", "key", text)).isTrue();
            assertThat(item("items", "default", "application", "key"))
                    .as("seed %d", seed)
                    .isEqualTo(text);
            assertThat(spring("items", "default").get("key").getAsString())
                    .as("seed %d", seed)
                    .isEqualTo(text);
        }
    }

    private static HttpResponse<String> springResponse(String application, String profile) throws Exception {
        return send("GET", cluster.endpoint(0) + "/config/" + encoded(application) + "/" + encoded(profile), FORM, "");
    }

    /// The values with the highest priority.
    private static JsonObject spring(String application, String profile) throws Exception {
        var sources = json(springResponse(application, profile)).getAsJsonArray("propertySources");
        return sources.get(0).getAsJsonObject().getAsJsonObject("source");
    }

    @Test
    void twoNamesOfNacosAreTwoFiles() throws Exception {
        var stored = new LinkedHashMap<String, String>();
        for (String pattern : List.of("tenant=%s&group=g&dataId=d", "group=%s&dataId=d", "group=g&dataId=%s")) {
            for (String name : NAMES) {
                String query =
                        "/v1/cs/configs?" + pattern.formatted(encoded(name).replace("%3B", ";"));
                var response = nacos("POST", query, "content=" + encoded(query));
                assertThat(response.statusCode()).isIn(200, 400);
                if (response.statusCode() == 200) {
                    stored.put(query, query);
                }
            }
        }
        assertThat(stored)
                .hasSizeGreaterThan(2 * NAMES.size())
                .containsKey("/v1/cs/configs?tenant=default&group=g&dataId=d");
        // As in Nacos, no tenant is the public one.
        stored.put("/v1/cs/configs?group=g&dataId=d", "/v1/cs/configs?tenant=public&group=g&dataId=d");
        for (var file : stored.entrySet()) {
            assertThat(ok(nacos("GET", file.getKey(), ""))).isEqualTo(file.getValue());
        }
    }

    @Test
    void twoNamesOfApolloAreOneNamespaceOnlyIfTheyAreInApollo() throws Exception {
        var written = new LinkedHashMap<List<String>, List<String>>();
        var last = new LinkedHashMap<List<String>, String>();
        for (String name : NAMES) {
            for (var names : List.of(
                    List.of("apollo-" + name, "default", "n"),
                    List.of("apollo", name, "n"),
                    List.of("apollo", "c", name))) {
                if (release(names.get(0), names.get(1), names.get(2), "content", names.toString())) {
                    var same = Stream.of(
                                    names.get(0), names.get(1), names.get(2).replaceFirst("\\.properties$", ""))
                            .map(each -> each.toLowerCase(Locale.ROOT))
                            .toList();
                    written.put(names, same);
                    last.put(same, names.toString());
                }
            }
        }
        // A branch must not take the place of a cluster.
        ok(apollo("POST", "/openapi/v1/envs/default/apps/apollo/clusters/default/namespaces/n/branches", Map.of()));
        assertThat(ok(apollo("GET", "/openapi/v1/apps/apollo/envclusters", Map.of())))
                .contains("\"default-canary\"");
        assertThat(written).hasSizeGreaterThan(2 * NAMES.size());
        for (var each : written.entrySet()) {
            var names = each.getKey();
            assertThat(item(names.get(0), names.get(1), names.get(2), "content"))
                    .isEqualTo(last.get(each.getValue()));
        }
    }

    @Test
    void aNameOfSpringCloudConfigReadsItsOwnNamespaceOrIsRefused() throws Exception {
        // Commas separate names in this API.
        var names =
                NAMES.stream().filter(name -> !name.matches(".*[/,].*|\\.+")).toList();
        for (String name : names) {
            publish(ConfigName.of("spring-" + name, "application"), Format.PROPERTIES, "name=" + name);
            publish(ConfigName.of("spring", "application").environment(name), Format.PROPERTIES, "name=" + name);
        }
        for (String name : names) {
            assertThat(spring("spring-" + name, "default").get("name").getAsString())
                    .isEqualTo(name);
            if (name.matches(".*\\.(json|properties)")) {
                assertThat(springResponse("spring", name).statusCode()).isEqualTo(400);
            } else {
                assertThat(spring("spring", name).get("name").getAsString()).isEqualTo(name);
            }
        }
        assertThat(springResponse("spring/a", "default").statusCode()).isEqualTo(400);
    }

    @Test
    void aFileOfAFolderIsTheNamespaceOfItsName(@TempDir Path folder) throws Exception {
        for (String file : List.of("orders.properties", "orders", "orders.yaml")) {
            write(folder.resolve("default/imported/default/default/" + file), "name=" + file);
        }
        ctl("config", "import", "--for", "nacos", folder.toString());
        for (String file : List.of("orders.properties", "orders", "orders.yaml")) {
            assertThat(ok(nacos("GET", "/v1/cs/configs?group=imported&dataId=" + file, "")))
                    .isEqualTo("name=" + file);
        }
        write(folder.resolve("default/imported/default/default/orders..json"), "{}");
        assertThat(refusal(folder)).contains("orders..json", "the same namespace");
    }

    private static String refusal(Path folder, String... options) {
        var arguments = Stream.concat(Stream.of("config", "import", folder.toString()), Stream.of(options));
        var ran = CliRunner.of(cluster).run(arguments.toArray(String[]::new));
        assertThat(ran.code()).as(ran.out()).isNotZero();
        return ran.err();
    }

    @Test
    void apolloReadsTheFilesOfItsFolder(@TempDir Path folder) throws Exception {
        Path files = folder.resolve("default/pay/default/default");
        write(files.resolve("application.properties"), "t=1");
        write(files.resolve("db.properties"), "t=2");
        write(files.resolve("application.yml"), "t: 3");
        assertThat(refusal(folder)).contains("application.properties", "--for apollo", "--for spring", "--for nacos");
        ctl("config", "import", "--for", "apollo", folder.toString());
        assertThat(item("pay", "default", "application", "t")).isEqualTo("1");
        assertThat(item("pay", "default", "db.properties", "t")).isEqualTo("2");
        assertThat(item("pay", "default", "application.yml", "content")).isEqualTo("t: 3");

        write(files.resolve("db.properties"), "t=4");
        assertThat(refusal(folder, "--for", "nacos")).contains("leave out --for");
        assertThat(ctl("config", "import", folder.toString())).contains("released 1 file ");
        assertThat(item("pay", "default", "db", "t")).isEqualTo("4");
    }

    @Test
    void springReadsTheFilesOfItsFolder(@TempDir Path folder) throws Exception {
        write(folder.resolve("default/bill/default/default/application.yml"), "t: 1");
        write(folder.resolve("default/bill/test/default/application.properties"), "t=2");
        assertThat(refusal(folder)).contains("--for spring");
        ctl("config", "import", "--for", "spring", folder.toString());
        assertThat(spring("bill", "default").get("t").getAsString()).isEqualTo("1");
        assertThat(spring("bill", "test").get("t").getAsString()).isEqualTo("2");
        assertThat(ctl("config", "get", "--app", "bill")).isEqualTo("t: 1");
        assertThat(ctl("config", "import", folder.toString())).contains("has these files already");
        ctl("config", "export", "--app", "bill", folder.toString());
        assertThat(ctl("config", "import", folder.toString())).contains("has these files already");

        write(folder.resolve("default/bill/default/default/application-dev.yml"), "t: 3");
        assertThat(refusal(folder, "--for", "spring")).contains("application-dev.yml", "environment");
    }

    @Test
    void aFileOfAnotherFormatDoesNotReplaceANamespaceUnasked(@TempDir Path folder) throws Exception {
        publish(ConfigName.of("formats", "application"), Format.PROPERTIES, "t=1");
        write(folder.resolve("default/formats/default/default/application.yml"), "t: 2");
        assertThat(refusal(folder)).contains("--for apollo");
    }

    @Test
    void aSecretWithoutAMasterKeyIsAnErrorOfTheRequest() throws Exception {
        String content = "content=" + encoded("a={althing-encrypt}b{/althing-encrypt}");
        var response = nacos("POST", "/v1/cs/configs?group=keyless&dataId=d", content);
        assertThat(response.statusCode()).isBetween(400, 499);
        assertThat(response.body()).contains("--secret-keys");
    }

    @Test
    void allNamesAndFormatsSurviveExportAndImport(@TempDir Path folder) throws Exception {
        var files = new LinkedHashMap<ConfigName, ConfigFile>();
        for (Format format : List.of(Format.PROPERTIES, Format.JSON, Format.TEXT)) {
            NAMES.stream()
                    .filter(name -> !name.contains("/"))
                    .forEach(name -> files.put(
                            ConfigName.of("exported", name).environment(format.name()),
                            new ConfigFile(format, "a=" + name)));
        }
        var publications =
                files.entrySet().stream().map(each -> new Publication(each.getKey(), each.getValue(), ConfigAdmin.ANY));
        althing.configAdmin().publish(publications.toList(), "").await();
        ctl("config", "export", "--app", "exported", folder.toString());
        Files.move(folder.resolve("default"), folder.resolve("copy"));
        ctl("config", "import", folder.toString());
        files.forEach((name, file) -> assertThat(
                        althing.configs().read(name.organisation("copy")).await())
                .as(name.path())
                .isEqualTo(file));
    }
}
