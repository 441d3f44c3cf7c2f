package io.althing.protocol.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import com.ctrip.framework.apollo.core.signature.Signature;
import io.althing.feature.config.state.ConfigPermission;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class AccessKeysTest {
    private static final String CONFIG = "/configs/orders/default/application";
    private static final String KEYS = "/openapi/v1/apps/orders/envs/default/accesskeys";
    private static final ApolloFixture APOLLO = new ApolloFixture(Map.of());

    @BeforeAll
    static void turnAuthenticationOn() throws Exception {
        APOLLO.publish(ApolloFixture.ORDERS, "a=1");
        assertThat(APOLLO.get(KEYS).body()).isEqualTo("[]");
        var hashed = new CompletableFuture<String>();
        APOLLO.context.passwordHasher().hash("1", hashed::complete);
        String hash = hashed.get(60, TimeUnit.SECONDS);
        var permission = KeyRange.single(ConfigPermission.RELEASES.key(ApolloFixture.ORDERS));
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", hash),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("orders", hash),
                new AuthChange.AddUser("shop", hash),
                new AuthChange.AddRole("orders"),
                new AuthChange.GrantPermission("orders", new RangePermission(RangePermission.Access.READ, permission)),
                new AuthChange.GrantRole("orders", "orders"),
                new AuthChange.Enable(Bytes.utf8("key")))) {
            var applied = new CompletableFuture<Object>();
            APOLLO.member.write(change, applied::complete);
            assertThat(applied.get(60, TimeUnit.SECONDS))
                    .asString()
                    .doesNotContain(CommandResult.Failed.class.getSimpleName());
        }
    }

    @AfterAll
    static void close() {
        APOLLO.close();
    }

    private static String key(String application) throws Exception {
        return ApolloFixture.json(APOLLO.get(KEYS.replace("orders", application), "Authorization", "root:1"))
                .getAsJsonArray()
                .get(0)
                .getAsJsonObject()
                .get("secret")
                .getAsString();
    }

    private static HttpResponse<String> signed(String path, String application, String key) throws Exception {
        var headers = Signature.buildHttpHeaders(APOLLO.uri(path).toString(), application, key);
        return APOLLO.get(
                path,
                headers.entrySet().stream()
                        .flatMap(header -> List.of(header.getKey(), header.getValue()).stream())
                        .toArray(String[]::new));
    }

    @Test
    void anApplicationReadsWithItsAccessKey() throws Exception {
        assertThat(signed(CONFIG + "?ip=10.0.0.7", "orders", key("orders")).statusCode())
                .isEqualTo(200);
        assertThat(signed(CONFIG, "orders", "wrong").statusCode()).isEqualTo(401);
        var unsigned = APOLLO.get(CONFIG);
        assertThat(unsigned.statusCode()).isEqualTo(401);
        assertThat(unsigned.body()).contains("apollo.access-key.secret");
    }

    @Test
    void aSignatureIsForOneRequestAndOneMinute() throws Exception {
        String key = key("orders");
        String old = Long.toString(System.currentTimeMillis() - 100_000);
        String now = Long.toString(System.currentTimeMillis());
        assertThat(APOLLO.get(
                                CONFIG,
                                "Timestamp",
                                old,
                                "Authorization",
                                "Apollo orders:" + Signature.signature(old, CONFIG, key))
                        .body())
                .contains("clocks");
        assertThat(APOLLO.get(
                                CONFIG,
                                "Timestamp",
                                now,
                                "Authorization",
                                "Apollo orders:" + Signature.signature(now, CONFIG + "x", key))
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void aUserNeedsPermissionForTheNamespace() throws Exception {
        String path = CONFIG.replace("orders", "shop");
        assertThat(signed(path, "shop", key("shop")).statusCode()).isEqualTo(403);
        String notifications = "/notifications/v2?appId=shop&cluster=default&notifications="
                + "%5B%7B%22namespaceName%22%3A%22application%22%7D%5D";
        assertThat(signed(notifications, "shop", key("shop")).statusCode()).isEqualTo(403);

        String both = notifications
                .replace("shop", "orders")
                .replace("%5D", "%2C%7B%22namespaceName%22%3A%22common%22%7D%5D");
        assertThat(signed(both, "orders", key("orders")).body()).contains("application");
    }

    @Test
    void othersDoNotSeeAnAccessKey() throws Exception {
        assertThat(APOLLO.get(KEYS, "Authorization", "shop:1").statusCode()).isEqualTo(403);
        assertThat(APOLLO.get(KEYS).statusCode()).isEqualTo(401);
        assertThat(APOLLO.get(KEYS, "Authorization", "root:2").statusCode()).isEqualTo(401);
        assertThat(APOLLO.get(KEYS, "Authorization", "orders:1").body()).contains(key("orders"));
    }

    @Test
    void aKeyThatApolloHasIssuedIsValidInItsEnvironmentWhileItIsStored() throws Exception {
        var name = Bytes.utf8("apollo-access-key/default/orders/1");
        assertThat(signed(CONFIG, "orders", "issued").statusCode()).isEqualTo(401);
        writeAsRoot(new Command.Put(name, Bytes.utf8("issued"), 0, false, false, false));
        assertThat(signed(CONFIG, "orders", "issued").statusCode()).isEqualTo(200);
        assertThat(signed("/prod" + CONFIG, "orders", "issued").statusCode()).isEqualTo(401);
        assertThat(signed(CONFIG.replace("orders", "shop"), "shop", "issued").statusCode())
                .isEqualTo(401);
        assertThat(APOLLO.get(KEYS, "Authorization", "orders:1").body()).contains("issued");
        writeAsRoot(new Command.DeleteRange(KeyRange.single(name), false));
        assertThat(signed(CONFIG, "orders", "issued").statusCode()).isEqualTo(401);
    }

    private static void writeAsRoot(Command command) throws Exception {
        var applied = new CompletableFuture<Object>();
        APOLLO.member.write(command.onBehalfOf(Caller.of("root")), applied::complete);
        applied.get(60, TimeUnit.SECONDS);
    }

    @Test
    void probesNeedNoKey() throws Exception {
        assertThat(APOLLO.get("/health").body()).isEqualTo("{\"status\":\"UP\"}");
    }
}
