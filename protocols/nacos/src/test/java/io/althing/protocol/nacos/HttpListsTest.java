package io.althing.protocol.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.nacos.NacosArchive;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.RangePermission.Access;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// Listening, search, history, namespaces and archives with HTTP.
class HttpListsTest {
    private static final HttpFixture NACOS = new HttpFixture();
    private static final String MD5_OF_ONE = "c4ca4238a0b923820dcc509a6f75849b";

    @AfterAll
    static void close() {
        NACOS.close();
    }

    private static void publish(String tenant, String name, String form) {
        assertThat(NACOS.send("POST", "/v1/cs/configs?group=g&tenant=" + tenant + "&dataId=" + name, form))
                .isEqualTo("200 true");
    }

    private static String get(String path) {
        return NACOS.send("GET", path, "");
    }

    private static CompletableFuture<String> listen(String files, String timeout) {
        return NACOS.begin(
                "POST", "/v1/cs/configs/listener", "Listening-Configs=" + files, "Long-Pulling-Timeout", timeout);
    }

    @Test
    void aListenerWaitsUntilItsOwnFileHasAnotherSum() {
        publish("wait", "a", "content=1");
        String known = "a%02g%02" + MD5_OF_ONE + "%02wait%01none%02g%02%01";
        assertThat(listen("a%02g%02old%02wait%01", "60000").join()).isEqualTo("200 a%02g%02wait%01");
        var waiting = listen(known, "60000");
        publish("wait", "a", "content=2&tag=others");
        publish("wait", "a", "content=1");
        assertThat(listen(known, "1").join()).isEqualTo("200 ");
        assertThat(waiting).isNotDone();
        publish("", "none", "content=1");
        assertThat(waiting.join()).isEqualTo("200 none%02g%01");
        assertThat(listen("a%02g%01", "1").join()).startsWith("400 ");
    }

    @Test
    void aSearchHasPagesAndLeavesOutRemovedFiles() {
        for (String name : List.of("db.yaml", "db-test.yaml", "web.yaml", "db-old.yaml")) {
            publish("search", name, "content=name:+" + name + "&appName=" + name.substring(0, 2));
        }
        NACOS.send("DELETE", "/v1/cs/configs?group=g&tenant=search&dataId=db-old.yaml", "");
        String search = "/v1/cs/configs?tenant=search&pageSize=1&search=";
        assertThat(get(search + "blur&dataId=db*.yaml&pageNo=2"))
                .contains("\"totalCount\":2", "\"pagesAvailable\":2", "\"content\":\"name: db.yaml\"");
        assertThat(get(search + "accurate&dataId=db*")).contains("\"totalCount\":0");
        assertThat(get("/v1/cs/configs?search=blur&tenant=*&dataId=web.yaml")).contains("\"tenant\":\"search\"");
        publish("search", "web.yaml", "content=without:+appName");
        assertThat(get(search + "accurate&dataId=&group=&appName=we")).contains("\"totalCount\":1");
        assertThat(get("/v3/admin/cs/config/list?namespaceId=search&configDetail=*n*test*"))
                .contains("\"code\":0", "\"totalCount\":1", "\"groupName\":\"g\"");
        assertThat(get(search + "blur&config_tags=a")).startsWith("400 ");
    }

    @Test
    void theHistoryHasWhatEachChangeReplaced() {
        publish("past", "a", "content=first");
        publish("past", "a", "content=beta&tag=new");
        publish("past", "a", "content=second");
        String file = "group=g&tenant=past&dataId=a";
        NACOS.send("DELETE", "/v1/cs/configs?" + file, "");
        String history = get("/v1/cs/history?search=accurate&" + file);
        assertThat(history)
                .containsSubsequence("second", "\"D\"", "first", "\"U\"", "first", "\"I\"", "\"totalCount\":3");
        String oldest = history.replaceAll(".*\"id\":\"(\\d+)\".*", "$1");
        assertThat(get("/v2/cs/history?nid=" + oldest + "&" + file)).contains("\"opType\":\"I\"");
        assertThat(get("/v1/cs/history/previous?" + file)).contains("second");
        assertThat(get("/v1/cs/history?nid=999999&" + file)).startsWith("404 ");
        publish("past", "b", "content=kept&type=yaml");
        assertThat(get("/v1/cs/history/configs?tenant=past"))
                .contains("\"dataId\":\"b\"", "\"type\":\"yaml\"")
                .doesNotContain("\"dataId\":\"a\"", "kept");
    }

    @Test
    void aNamespaceIsListedFromItsCreationOrItsFirstFileOn() {
        String path = "/v1/console/namespaces";
        assertThat(NACOS.send("POST", path, "customNamespaceId=empty&namespaceName=Empty"))
                .isEqualTo("200 true");
        assertThat(NACOS.send("POST", path, "customNamespaceId=empty&namespaceName=Other"))
                .startsWith("409 ");
        publish("used", "a", "content=1");
        assertThat(get(path)).contains("\"public\"", "\"Empty\"", "\"configCount\":1,\"namespace\":\"used\"");
        assertThat(get("/v1/cs/configs?search=blur&tenant=empty")).contains("\"totalCount\":0");
        NACOS.send("PUT", "/v2/console/namespace", "namespaceId=empty&namespaceName=Renamed");
        assertThat(get("/v3/admin/core/namespace?namespaceId=empty")).contains("Renamed");
        NACOS.send("DELETE", path + "?namespaceId=empty", "");
        assertThat(get(path)).doesNotContain("empty");
    }

    private static String upload(String query, byte[] archive) {
        return upload(NACOS, query, archive);
    }

    private static String upload(HttpFixture nacos, String query, byte[] archive) {
        String form = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.zip\"\r\n\r\n"
                + new String(archive, StandardCharsets.ISO_8859_1) + "\r\n--b--\r\n";
        byte[] body = form.getBytes(StandardCharsets.ISO_8859_1);
        var response = nacos.exchange(
                        "POST", "/v1/cs/configs?import=true&" + query, "multipart/form-data; boundary=b", body)
                .join();
        return response.statusCode() + " " + new String(response.body(), UTF_8);
    }

    private static byte[] export(String query) {
        return NACOS.exchange("GET", "/v1/cs/configs?" + query, "text/plain", new byte[0])
                .join()
                .body();
    }

    @Test
    void anExportIsImportedByItsPolicy() {
        publish("from", "a.txt", "content=%E6%96%B0&type=json&appName=shop&desc=1:+x");
        publish("from", "b.yml", "content=b");
        publish("to", "b.yml", "content=own");
        byte[] archive = export("exportV2=true&tenant=from");
        String inTarget = "/v1/cs/configs?show=all&group=g&tenant=to&dataId=";
        assertThat(upload("namespace=to", archive)).contains("failData", "\"succCount\":0");
        assertThat(get(inTarget + "a.txt")).startsWith("404 ");
        assertThat(upload("namespace=to&policy=SKIP", archive)).contains("\"skipCount\":1", "\"succCount\":1");
        assertThat(get(inTarget + "a.txt")).contains("新", "\"json\"", "\"shop\"", "1: x");
        assertThat(get(inTarget + "b.yml")).contains("own");
        assertThat(upload("namespace=to&policy=OVERWRITE", export("export=true&tenant=from")))
                .contains("\"succCount\":2");
        assertThat(get(inTarget + "b.yml")).contains("\"content\":\"b\"", "\"yaml\"");
        assertThat(get(inTarget + "a.txt")).contains("\"shop\"");
    }

    @Test
    void aDescriptionThatWouldFillTheHeapIsRefusedBeforeItIsLoaded() throws IOException {
        for (String yaml : List.of("metadata: [" + "a,".repeat(200_000) + "a]", "metadata: " + "[".repeat(100_000))) {
            assertThat(uploadDescription(yaml)).startsWith("400 ").contains("more than the descriptions");
        }
        assertThat(uploadDescription("{g: &g long, metadata: [{group: *g, dataId: a}]}"))
                .startsWith("400 ")
                .contains("has an alias");
    }

    @Test
    void aLongTagPrefixIsRefusedBeforeItIsCopiedIntoEachNode() throws IOException {
        String yaml = "%TAG !e! tag:" + "x".repeat(200_000) + "\n---\nmetadata: [" + "!e!a b,".repeat(20_000) + "]";
        assertThat(uploadDescription(yaml)).startsWith("400 ").contains("%TAG directive");
    }

    @Test
    void anArchiveIsUnpackedOnlyForUsersWhoMayWriteSomeConfiguration() {
        try (var nacos = new HttpFixture()) {
            KeyRange files = KeyRange.prefix(Bytes.utf8("config/default/g/"));
            for (Command change : List.<Command>of(
                    new AuthChange.AddUser("root", ""),
                    new AuthChange.GrantRole("root", "root"),
                    new AuthChange.AddUser("reader", ""),
                    new AuthChange.AddRole("reader"),
                    new AuthChange.GrantRole("reader", "reader"),
                    new AuthChange.GrantPermission("reader", new RangePermission(Access.READ, files)),
                    new AuthChange.AddUser("writer", ""),
                    new AuthChange.AddRole("writer"),
                    new AuthChange.GrantRole("writer", "writer"),
                    new AuthChange.GrantPermission("writer", new RangePermission(Access.READ_WRITE, files)),
                    new AuthChange.Enable(Bytes.utf8("key")))) {
                var applied = new CompletableFuture<Object>();
                nacos.member.write(change, applied::complete);
                applied.join();
            }
            byte[] damaged = {1, 2, 3};
            nacos.certificateUser = "reader";
            assertThat(upload(nacos, "namespace=a", damaged)).startsWith("403 ");
            nacos.certificateUser = "writer";
            assertThat(upload(nacos, "namespace=a", damaged)).startsWith("400 ").contains("no complete ZIP");
            assertThat(upload(nacos, "namespace=a", archiveOfGroup("g"))).contains("\"succCount\":1");
            assertThat(upload(nacos, "namespace=a", archiveOfGroup("other"))).startsWith("403 ");
        }
    }

    private static byte[] archiveOfGroup(String group) {
        return NacosArchive.pack(List.of(new NacosArchive.Entry(group, "a", "1", "", "", "")));
    }

    private static String uploadDescription(String yaml) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var zip = new ZipOutputStream(bytes)) {
            zip.putNextEntry(new ZipEntry(".metadata.yml"));
            zip.write(yaml.getBytes(StandardCharsets.UTF_8));
        }
        return upload("namespace=bomb", bytes.toByteArray());
    }

    @Test
    void theLimitOfAPageCountsEscapes() {
        for (int i = 0; i < 12; i++) {
            publish("escapes", "f" + i, "content=a" + "%01".repeat(250_000));
        }
        String response = get("/v1/cs/configs?search=blur&tenant=escapes&pageSize=12");
        assertThat(response.length()).isLessThan(1_000);
        assertThat(response).startsWith("400 ").contains("ask for a smaller page");
    }

    @Test
    void noPartOfADamagedArchiveIsImported() {
        publish("whole", "a", "content=1");
        publish("whole", "b", "content=2");
        byte[] archive = export("export=true&tenant=whole");
        for (int length = 1; length < archive.length; length += 7) {
            assertThat(upload("namespace=part", Arrays.copyOf(archive, length))).startsWith("400 ");
        }
        var blank = new NacosArchive.Entry("g", "blank", " ", "", "", "");
        assertThat(upload(
                        "namespace=part",
                        NacosArchive.pack(List.of(new NacosArchive.Entry("g", "a", "1", "", "", ""), blank))))
                .startsWith("400 blank");
        assertThat(get("/v1/cs/configs?search=blur&tenant=part")).contains("\"totalCount\":0");
    }
}
