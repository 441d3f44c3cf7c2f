package io.althing.protocol.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// What scripts do with Nacos' HTTP API. Its Java clients are tested in
/// `protocols/nacos/src/integration`.
class HttpApiTest {
    private static final HttpFixture NACOS = new HttpFixture();

    @AfterAll
    static void close() {
        NACOS.close();
    }

    private static String send(String method, String path, String form, String... headers) {
        return NACOS.send(method, path, form, headers);
    }

    @Test
    void everyContextPathIsServed() {
        String file = "/v1/cs/configs?group=a&dataId=context";
        for (String context : List.of("/", "//registry", "//a/b", "//api/v1/nacos", "//v2", "//nacos/nacos")) {
            assertThat(send("POST", context + file, "content=" + context)).isEqualTo("200 true");
            assertThat(send("GET", file, "")).isEqualTo("200 " + context);
            assertThat(send("GET", context + file.replace("v1/cs/configs", "v2/cs/config"), ""))
                    .startsWith("200 {");
            assertThat(send("GET", context + "/actuator/health", "")).startsWith("200 ");
            assertThat(send("GET", context + "/v1/cs/unknown", "")).startsWith("404 ");
        }
        assertThat(send("GET", "/v1/unknown/prometheus", "")).startsWith("404 ");
    }

    @Test
    void aTagGetsAnotherFileUntilItIsRemoved() throws Exception {
        String file = "/v1/cs/configs?group=a&dataId=tagged";
        assertThat(send("POST", file, "content=for+all")).isEqualTo("200 true");
        assertThat(send("POST", file, "content=for+some&tag=new")).isEqualTo("200 true");
        assertThat(send("GET", file, "")).isEqualTo("200 for all");
        assertThat(send("GET", file, "", "Vipserver-Tag", "new")).isEqualTo("200 for some");
        assertThat(send("GET", file, "", "Vipserver-Tag", "old")).isEqualTo("200 for all");
        assertThat(send("DELETE", file + "&tag=new", "")).isEqualTo("200 true");
        assertThat(send("GET", file, "", "Vipserver-Tag", "new")).isEqualTo("200 for all");
    }

    @Test
    void aBetaReleaseIsShownUntilItEnds() throws Exception {
        String file = "/v1/cs/configs?group=a&dataId=beta";
        assertThat(send("POST", file, "content=for+some", "betaIps", "10.0.0.7,10.0.0.8"))
                .isEqualTo("200 true");
        String beta = file.replace("?", "/?") + "&beta=true";
        assertThat(send("GET", beta, ""))
                .contains("\"betaIps\":\"10.0.0.7,10.0.0.8\"", "\"content\":\"for some\"", "\"dataId\":\"beta\"");
        assertThat(send("DELETE", beta, "")).contains("\"data\":true");
        assertThat(send("GET", beta, "")).contains("\"data\":null");
    }

    @Test
    void aLaterReleaseDoesNotChangeThePropertiesForATag() {
        try (var server = new HttpFixture()) {
            server.member.write(new Command.RaiseFeatureLevel(FeatureLevel.THIRD), _ -> {});
            String file = "/v1/cs/configs?group=a&dataId=whole.properties";
            for (String form : List.of("a%3D1&tag=first", "b%3D2", "c%3D3&tag=second", "d%3D4")) {
                server.send("POST", file, "content=" + form);
            }
            assertThat(server.send("GET", file + "&tag=first", "")).isEqualTo("200 a=1");
            assertThat(server.send("GET", file + "&tag=second", "")).isEqualTo("200 c=3");
        }
    }

    @Test
    void aPublicationCanDependOnTheMd5SumOfTheFile() throws Exception {
        String file = "/v2/cs/config?group=a&dataId=compared";
        String md5OfOne = "c4ca4238a0b923820dcc509a6f75849b";
        assertThat(send("POST", file, "content=1", "casMd5", md5OfOne)).startsWith("200 ");
        assertThat(send("POST", file, "content=2", "casMd5", md5OfOne)).startsWith("200 ");
        assertThat(send("POST", file, "content=3", "casMd5", md5OfOne))
                .startsWith("409 ")
                .contains("read it again");
        assertThat(send("GET", file, "")).contains("\"data\":\"2\"");
    }

    @Test
    void aFileThatIsNamedAsEncryptedIsNotStoredAsPlainText() {
        String file = "/v1/cs/configs?group=a&dataId=cipher-aes-db";
        assertThat(send("POST", file, "content=secret")).startsWith("400 ").contains("encryption plugin");
        assertThat(send("GET", file, "")).startsWith("404 ");
        assertThat(send("POST", file, "content=0a1b&encryptedDataKey=2c3d")).isEqualTo("200 true");
        for (String name : List.of("cipher-db", "cipher-sm4-db", "cipher-kms-aes-256-db")) {
            assertThat(send("POST", "/v1/cs/configs?group=a&dataId=" + name, "content=secret"))
                    .startsWith("400 ");
        }
    }

    @Test
    void errorsNameTheCause() throws Exception {
        assertThat(send("GET", "/v1/cs/configs?dataId=missing&group=a", "")).isEqualTo("404 config data not exist");
        assertThat(send("POST", "/v1/cs/configs?dataId=x&group=a", "content="))
                .startsWith("400 ")
                .contains("content is empty");
        assertThat(send("POST", "/v1/cs/configs?dataId=x&group=a", "content=1&type=a%0Ab"))
                .startsWith("400 ")
                .contains("type must be a word");
        assertThat(send("GET", "/v1/cs/configs?group=a", "")).startsWith("400 ").contains("namespace");
        assertThat(send("GET", "/v1/ns/instance/list", "")).startsWith("400 ").contains("name of the service");
        assertThat(send("GET", "/v1/unknown", "")).startsWith("404 ");
    }

    @Test
    void aFormIsSplitAtAmpersandsOnly() throws Exception {
        assertThat(send("POST", "/v1/cs/configs", "dataId=form&group=G&content=x;y=1#z"))
                .isEqualTo("200 true");
        assertThat(send("GET", "/v1/cs/configs?dataId=form&group=G", "")).isEqualTo("200 x;y=1#z");
    }

    @Test
    void whatWouldBeChangedOrIgnoredIsRefused() throws Exception {
        String file = "/v1/cs/configs?group=a&dataId=refused";
        assertThat(send("POST", file, "content=%B2%E2")).startsWith("400 ").contains("UTF-8");
        assertThat(send("POST", file, "content=1&content=2")).startsWith("400 ").contains("several values");
        assertThat(send("POST", file, "content=1&tenant=a&namespaceId=b")).contains("several values");
        assertThat(send("POST", file, "content=1&grayName=new"))
                .startsWith("400 ")
                .contains("grayName");
        assertThat(send("POST", file, "content=1&beta=true")).startsWith("400 ").contains("betaIps");
        assertThat(send("POST", file, "content=1&tag=a,b")).startsWith("400 ").contains("comma");
        assertThat(send("GET", file, "")).startsWith("404 ");
    }

    @Test
    void theEndOfABetaReleaseLeavesTheFile() throws Exception {
        String file = "/v1/cs/configs?group=a&dataId=stays";
        send("POST", file, "content=1");
        send("DELETE", file + "&beta=True", "");
        assertThat(send("GET", file, "")).isEqualTo("200 1");
    }

    @Test
    void aMissingFileOrTagIsReportedAsByNacos() throws Exception {
        assertThat(send("GET", "/v2/cs/config?group=a&dataId=none", ""))
                .startsWith("404 ")
                .contains("\"code\":20004");
        assertThat(send("GET", "/v3/client/cs/config?groupName=a&dataId=none", ""))
                .startsWith("200 ")
                .contains("\"code\":20004");
        String file = "/v1/cs/configs?group=a&dataId=untagged";
        send("POST", file, "content=1");
        assertThat(send("GET", file + "&tag=new", "")).startsWith("404 ");
        send("POST", file, "content=2&tag=new");
        assertThat(send("GET", file + "&tag=new", "")).isEqualTo("200 2");
    }

    @Test
    void aListOfInstancesNamesItsGroupAndAcceptsAClusterTwice() throws Exception {
        assertThat(send("GET", "/v1/ns/instance/list?serviceName=web&clusters=a,a", ""))
                .startsWith("200 ")
                .contains("\"name\":\"DEFAULT_GROUP@@web\"");
    }

    @Test
    void aFileForATagNamesItsTagAndIsNoBeta() {
        try (var server = new HttpFixture()) {
            String file = "?dataId=tagged&group=g&tag=blue";
            server.send("POST", "/v1/cs/configs" + file, "content=x");
            assertThat(server.send("GET", "/v3/client/cs/config" + file, ""))
                    .contains("\"tag\":\"blue\"", "\"beta\":false");
            for (String path : List.of("/v1/cs/configs", "/v2/cs/config")) {
                assertThat(server.exchange("GET", path + file, "text/plain", new byte[0])
                                .join()
                                .headers()
                                .map())
                        .containsKeys("tag", "last-modified", "content-md5", "config-type");
            }
        }
    }
}
