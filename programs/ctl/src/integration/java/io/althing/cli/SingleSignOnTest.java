package io.althing.cli;

import static io.althing.testkit.sso.VaultProvider.ALTHING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.jwk.JWKSet;
import io.althing.cli.terminal.JsonInput;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import io.althing.testkit.sso.VaultProvider;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Single sign-on with Vault as the provider: `ctl login`, bearer tokens, and attacks on both.
@Tag("extended")
class SingleSignOnTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String LIST = "POST /althing/v1/logins/list-tokens {}";

    @TempDir
    static Path folder;

    private static VaultProvider provider;
    private static TestCluster cluster;
    private static HttpClient http;

    @BeforeAll
    static void start() throws IOException {
        provider = new VaultProvider(folder, false);
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        cluster = TestCluster.inJvm(1, "--bcrypt-cost=4", "--kubernetes-controllers=none")
                .withFlags(provider.flags("ops=root,readers=reader,team-*-dev=*:writer,team-*-lead=*:admin"))
                .withProtocols("kubernetes", "terraform")
                .startAll()
                .enableAuthentication("root");
        assertThat(provider.requests(""))
                .as("a member starts without the provider")
                .isZero();
        asRoot("role", "add", "reader");
        asRoot("role", "grant-permission", "reader", "read", "--prefix", "app/");
        asRoot("put", "app/mode", "normal");
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            http.shutdownNow();
            cluster.close();
            provider.close();
        }
    }

    private static String asRoot(String... words) {
        CliRunner.Ran ran = CliRunner.of(cluster).as("root:root").run(words);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out();
    }

    private static String idToken(String person, String... groups) {
        provider.setGroups(person, groups);
        return provider.idToken(person, ALTHING, ALTHING);
    }

    private static CliRunner.Ran ctl(String token, String... words) {
        // Inside `ctl lock`, the environment also has a fencing token, which is no login.
        return CliRunner.of(cluster)
                .with("ALTHING_ACCESS_TOKEN", token)
                .with("ALTHING_TOKEN", "17")
                .run(words);
    }

    /// Returns the status and the body of the response.
    private static String send(int port, String request, String authorization) {
        String[] parts = (request + " ").split(" ", 3);
        var built = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + parts[1]))
                .header("Content-Type", "application/json")
                .header("Authorization", authorization)
                .method(
                        parts[0],
                        HttpRequest.BodyPublishers.ofString(parts[2].strip().replace('\'', '"')));
        var response = http.sendAsync(built.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        return response.statusCode() + " " + response.body();
    }

    private static String send(String request, String token) {
        return send(cluster.clientPort(0), request, "Bearer " + token);
    }

    private static HttpResponse<String> visit(String url) {
        return http.sendAsync(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString())
                .join();
    }

    private static String redirectOf(String url) {
        return visit(url).headers().firstValue("Location").orElseThrow();
    }

    private static String encoded(String json) {
        return encoded(json.replace('\'', '"').getBytes(UTF_8));
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static JsonNode part(String token, int index) {
        return JsonInput.parse(new String(Base64.getUrlDecoder().decode(token.split("\\.", -1)[index]), UTF_8));
    }

    private static JsonNode begin() {
        return JsonInput.parse(send("POST /sso/begin {'redirect_uri':'http://127.0.0.1/callback'}", "")
                .substring(4));
    }

    private static String finish(String redirect, JsonNode challenge) {
        String code = redirect.replaceFirst(".*code=([^&]*).*", "$1");
        return send(
                "POST /sso/finish {'redirect_uri':'http://127.0.0.1/callback','code':'" + code + "','verifier':"
                        + challenge.get("verifier") + "}",
                "");
    }

    @Test
    void ctlSignsInThroughTheBrowserAndOut(@TempDir Path home) throws IOException {
        provider.setGroups("ann", "readers");
        provider.signInAs("ann");
        CliRunner ann = CliRunner.of(cluster).with("XDG_CONFIG_HOME", home.toString());
        var login = CompletableFuture.supplyAsync(
                () -> ann.run("login", "--no-browser"),
                task -> Thread.ofVirtual().start(task));
        Polling.await("ctl prints the address", LIMIT, () -> ann.err().endsWith("\n"));
        String url = ann.err().replaceFirst(".* at ", "").strip();
        assertThat(url).contains("code_challenge_method=S256", "nonce=");
        String callback = redirectOf(url);

        assertThat(visit(callback.replace("state=", "state=forged")).statusCode())
                .isEqualTo(400);
        assertThat(visit(callback).statusCode()).isEqualTo(200);

        assertThat(login.join().out()).as(ann.err()).startsWith("Logged in as sso.ann until");
        assertThat(ann.run("get", "app/mode").out()).contains("normal");
        assertThat(ann.run("put", "app/mode", "x").err()).contains("permission denied");
        assertThat(ann.run("token", "create", "long", "--ttl", "31d").err()).contains("at most 30 days");
        assertThat(Files.getPosixFilePermissions(home.resolve("althing/logins.jsonl")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        String elsewhere = cluster.url(0).replace("127.0.0.1", "localhost");
        assertThat(ann.run("get", "app/mode", "--endpoints", elsewhere).err()).contains("user name is empty");

        String session = ann.run("login", "--print-token").out().strip();
        assertThat(send(LIST, session)).startsWith("200");
        assertThat(ann.run("logout").out()).contains("Logged out sso.ann");
        assertThat(send(LIST, session)).startsWith("401");
        assertThat(asRoot("audit", "--by", "sso.ann"))
                .contains("user.sign-in", "token.revoke")
                .doesNotContain(session);
    }

    @Test
    void aCodeIsUselessWithoutItsVerifierAndItsNonce() {
        provider.setGroups("cy", "readers");
        provider.signInAs("cy");
        JsonNode own = begin();
        String url = own.get("url").asText();

        assertThat(finish(redirectOf(url), begin())).startsWith("401").contains("the provider has refused");
        assertThat(finish(redirectOf(url.replace("nonce=", "nonce=other")), own))
                .startsWith("401")
                .contains("nonce");
        String redirect = redirectOf(url);
        assertThat(finish(redirect, own)).startsWith("200").contains("sso.cy");
        assertThat(finish(redirect, own)).as("a second use").startsWith("401");
    }

    @Test
    void anIdTokenIsABearerTokenForTheNativeApiKubernetesAndTerraform() {
        String basic =
                "Basic " + Base64.getEncoder().encodeToString(("bearer:" + idToken("olga", "ops")).getBytes(UTF_8));

        assertThat(ctl(idToken("olga", "ops"), "token", "list").out()).contains("sso.olga", "id-token (in use)");
        assertThat(send(
                        cluster.protocolPort(0, "kubernetes"),
                        "GET /api/v1/namespaces",
                        "Bearer " + idToken("olga", "ops")))
                .startsWith("200");
        assertThat(send(
                        cluster.protocolPort(0, "kubernetes"),
                        "GET /api/v1/namespaces",
                        "Bearer " + idToken("rita", "readers")))
                .contains("sso.rita")
                .startsWith("403");
        assertThat(send(cluster.clientPort(0), "POST /terraform/state/a {'serial':1,'lineage':'a'}", basic))
                .startsWith("200");
    }

    @Test
    void aPersonNamedRootIsNotRootAndPeopleWithoutARoleLeaveNoTrace() {
        assertThat(ctl(idToken("root", "readers"), "user", "list").err()).contains("permission denied");
        assertThat(send(LIST, idToken("stranger", "root", "team-none-dev")))
                .startsWith("403")
                .contains("has a role");

        assertThat(asRoot("user", "list")).contains("sso.root").doesNotContain("stranger");
    }

    @Test
    void forgedAndForeignTokensAreRefused() throws Exception {
        String real = idToken("mallory", "readers");
        JsonNode claims = part(real, 1);
        claims.withArrayProperty("groups").removeAll().add("ops");
        String raised = "." + encoded(claims.toString());
        String keyId = part(real, 0).get("kid").asText();
        String confused = encoded("{'alg':'HS256','kid':'" + keyId + "'}") + raised;
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(
                JWKSet.parse(provider.keys())
                        .getKeyByKeyId(keyId)
                        .toRSAKey()
                        .toPublicKey()
                        .getEncoded(),
                "HmacSHA256"));
        provider.addProvider("other");
        provider.addClient("other", false, Duration.ofHours(1));
        assertThat(send(LIST, real)).startsWith("200");

        Map.of(
                        encoded("{'alg':'none'}") + raised + ".",
                        "not a signed",
                        confused + "." + encoded(mac.doFinal(confused.getBytes(UTF_8))),
                        "its algorithm",
                        real.replaceFirst("\\.[^.]*", raised),
                        "Invalid signature",
                        provider.idToken("mallory", "other", ALTHING),
                        "its issuer",
                        provider.idToken("mallory", ALTHING, "other"),
                        "its audience")
                .forEach((token, reason) -> assertThat(send(LIST, token))
                        .startsWith("401")
                        .contains(reason)
                        .doesNotContain(token));
        assertThat(asRoot("user", "get", "sso.mallory")).doesNotContain("root");
    }

    @Test
    void anExpiredOrRevokedIdTokenIsRefusedAndItsWatchEnds() {
        provider.addClient(ALTHING, false, Duration.ofSeconds(1));
        String brief = idToken("eric", "readers");
        provider.addClient(ALTHING, false, Duration.ofHours(1));
        String revoked = idToken("rex", "readers");
        var request = HttpRequest.newBuilder(URI.create(cluster.url(0) + "/v3/watch"))
                .header("Authorization", "Bearer " + revoked)
                .POST(HttpRequest.BodyPublishers.ofString("{\"create_request\":{\"key\":\"YXBwL2E=\"}}"));
        var events = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .join()
                .body()
                .iterator();
        assertThat(events.next()).contains("\"created\":true").doesNotContain("canceled");

        assertThat(send("POST /althing/v1/logins/revoke-token {}", revoked)).startsWith("200");

        assertThat(events.next()).contains("permission denied");
        assertThat(send(LIST, revoked)).startsWith("401").contains("revoked");
        Polling.await("the token expires", LIMIT, () -> send(LIST, brief).contains("Expired"));
    }

    @Test
    void losingTheLastGroupEndsAllTokensAtTheNextSignIn() {
        String program = ctl(idToken("lea", "readers"), "token", "create", "script")
                .out()
                .strip();
        assertThat(send(LIST, program)).startsWith("200");

        assertThat(send(LIST, idToken("lea", "alumni"))).startsWith("403");

        assertThat(send(LIST, program)).startsWith("401");
    }

    @Test
    void newKeysAreFetchedButMadeUpKeysCauseNoFlood() {
        String before = idToken("kim", "readers");
        assertThat(send(LIST, before)).startsWith("200");
        provider.rotateKeys();
        String after = idToken("kim", "readers");
        Polling.await("the new key is known", LIMIT, () -> send(LIST, after).startsWith("200"));
        long fetches = provider.requests("/keys");
        long startNanos = System.nanoTime();

        for (int i = 0; i < 100; i++) {
            String madeUp = encoded("{'alg':'RS256','kid':'" + i + "'}") + after.substring(after.indexOf('.'));
            assertThat(send(LIST, madeUp)).matches("(?s)(401|503) .*");
        }

        long periods = 2 + Duration.ofNanos(System.nanoTime() - startNanos).toSeconds() / 5;
        assertThat(provider.requests("/keys") - fetches).isLessThanOrEqualTo(2 * periods);
        assertThat(send(LIST, before)).startsWith("200");
    }

    @Test
    void passwordsAndSessionsWorkWhileTheProviderIsDown(@TempDir Path home) {
        String used = idToken("dan", "readers");
        String unused = idToken("dan", "readers");
        assertThat(send(LIST, used)).startsWith("200");
        provider.setDown(true);
        try {
            assertThat(finish("code=any", begin())).startsWith("503").contains("log in with a password");

            CliRunner root = CliRunner.of(cluster).with("XDG_CONFIG_HOME", home.toString());
            assertThat(root.run("login", "--user", "root:root").out()).startsWith("Logged in as root");
            assertThat(root.run("user", "list").out()).contains("sso.dan");
            assertThat(send(LIST, used)).startsWith("200");
            assertThat(send(LIST, unused)).as("the keys are cached").startsWith("200");
        } finally {
            provider.setDown(false);
        }
    }
}
