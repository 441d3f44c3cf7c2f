package io.althing.protocol.rocketmq;

import static io.althing.protocol.rocketmq.RocketMqFixture.ENDPOINTS;
import static io.althing.protocol.rocketmq.RocketMqFixture.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.SendMessageRequest;
import com.google.protobuf.ByteString;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPOutputStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessTest {
    private RocketMqFixture fixture;

    @BeforeEach
    void start() throws Exception {
        fixture = new RocketMqFixture(false);
        var hash = new CompletableFuture<String>();
        fixture.context.passwordHasher().hash("secret", hash::complete);
        String password = hash.get(60, TimeUnit.SECONDS);
        var permission = new RangePermission(RangePermission.Access.WRITE, KeyRange.single(Bytes.utf8("topic/orders")));
        for (AuthChange change : List.of(
                new AuthChange.AddUser("root", password),
                new AuthChange.GrantRole("root", "root"),
                new AuthChange.AddUser("shop", password),
                new AuthChange.AddUser("other", password),
                new AuthChange.AddRole("sender"),
                new AuthChange.GrantPermission("sender", permission),
                new AuthChange.GrantRole("shop", "sender"),
                new AuthChange.Enable(Bytes.utf8("key")))) {
            var applied = new CompletableFuture<Object>();
            fixture.member.write(change, applied::complete);
            assertThat(applied.get(60, TimeUnit.SECONDS)).asString().doesNotContain("Failed");
        }
    }

    @AfterEach
    void stop() throws Exception {
        fixture.close();
    }

    private Code route(Map<String, String> headers) {
        return fixture.client(headers)
                .queryRoute(QueryRouteRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setEndpoints(ENDPOINTS)
                        .build())
                .getStatus()
                .getCode();
    }

    private static Map<String, String> signed(String user, String secret, LocalDateTime time) throws Exception {
        String dateTime = time.format(DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'"));
        var mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        String signature =
                HexFormat.of().withUpperCase().formatHex(mac.doFinal(dateTime.getBytes(StandardCharsets.UTF_8)));
        return Map.of(
                "x-mq-client-id",
                "client",
                "x-mq-date-time",
                dateTime,
                "authorization",
                "MQv2-HMAC-SHA1 Credential=" + user + ", SignedHeaders=x-mq-date-time, Signature=" + signature);
    }

    private HttpResponse<String> secret(String user, String authorization) throws Exception {
        var handler = fixture.protocol.httpRoutes().getFirst().handler();
        String url = fixture.listen(new HttpEndpoint(null, 1 << 10, handler, List.of()));
        try (var client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(url + "/rocketmq/access-keys/" + user))
                            .header("Authorization", authorization)
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }

    @Test
    void bodiesAreDecompressedOnlyWithThePermissionAndCountTogether() throws Exception {
        var compressed = ByteString.newOutput();
        try (var out = new GZIPOutputStream(compressed)) {
            out.write(new byte[1_000_000]);
        }
        var request = SendMessageRequest.newBuilder();
        for (int i = 0; i < 600; i++) {
            var system = RocketMqFixture.properties(MessageType.NORMAL).setBodyEncoding(Encoding.GZIP);
            request.addMessages(RocketMqFixture.message("", system).setBody(compressed.toByteString()));
        }
        var now = LocalDateTime.now();
        var other = signed("other", secret("other", "other:secret").body().strip(), now);
        assertThat(fixture.client(other)
                        .sendMessage(request.build())
                        .getStatus()
                        .getCode())
                .isEqualTo(Code.FORBIDDEN);
        var shop = signed("shop", secret("shop", "shop:secret").body().strip(), now);
        assertThat(fixture.client(shop).sendMessage(request.build()).getStatus().getMessage())
                .contains("when it is decompressed");
    }

    @Test
    void clientsSignWithTheSecretOfAUser() throws Exception {
        String shop = secret("shop", "root:secret").body().strip();
        var now = LocalDateTime.now();
        assertThat(route(signed("shop", shop, now))).isEqualTo(Code.OK);
        assertThat(route(signed("shop", "wrong", now))).isEqualTo(Code.UNAUTHORIZED);
        assertThat(route(signed("missing", shop, now))).isEqualTo(Code.UNAUTHORIZED);
        assertThat(route(signed("shop", shop, now.minusDays(2)))).isEqualTo(Code.UNAUTHORIZED);
        assertThat(route(Map.of("x-mq-client-id", "client"))).isEqualTo(Code.UNAUTHORIZED);
        String other = secret("other", "other:secret").body().strip();
        assertThat(route(signed("other", other, now))).isEqualTo(Code.FORBIDDEN);
    }

    @Test
    void onlyTheUserAndRootSeeASecret() throws Exception {
        assertThat(secret("shop", "other:secret").statusCode()).isEqualTo(403);
        assertThat(secret("shop", "shop:wrong").statusCode()).isEqualTo(401);
        assertThat(secret("missing", "root:secret").statusCode()).isEqualTo(404);
        assertThat(secret("", "root:secret").statusCode()).isEqualTo(404);
    }
}
