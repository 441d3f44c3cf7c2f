package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Delete;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Keys;
import io.althing.client.kv.Put;
import io.althing.client.lease.Lease;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@AlthingTest
@Timeout(120)
@Tag("extended")
class ImportTest {
    private CliRunner cliRunner;
    private @TempDir Path directory;

    @BeforeEach
    void empty(TestCluster cluster, Althing althing) {
        cliRunner = CliRunner.of(cluster);
        althing.kv().delete(Delete.of(Keys.all())).await();
    }

    private String file(String content) throws IOException {
        return Files.writeString(directory.resolve("keys.json"), content).toString();
    }

    private static String lines(int from, int end, String value) {
        StringBuilder lines = new StringBuilder();
        for (int i = from; i < end; i++) {
            lines.append(String.format("{\"key\":\"k%04d\",\"value\":\"%s\"}%n", i, value));
        }
        return lines.toString();
    }

    private static long count(Althing althing) {
        return althing.kv().count(Keys.all()).await();
    }

    private static List<String> pairs(Althing althing) {
        return althing.kv().get(Get.of(Keys.all())).await().entries().stream()
                .map(each -> each.key() + "=" + each.value())
                .toList();
    }

    @Test
    void theOutputOfGetIsImportedUnchanged(Althing althing) throws Exception {
        Lease lease = althing.leases().grant(Duration.ofMinutes(5)).await();
        for (int i = 0; i < 1_234; i++) {
            althing.kv().put("app/" + i, "value\n" + i).await();
        }
        althing.kv()
                .put(Bytes.of(new byte[] {'a', 'p', 'p', '/', (byte) 0xff, 0}), Bytes.of(new byte[] {(byte) 0x80}))
                .await();
        althing.kv().put(Put.of("app/leased", "x").withLease(lease.id())).await();
        List<String> before = pairs(althing);
        String file =
                file(cliRunner.run("get", "--prefix", "app/", "-o", "json").out());
        althing.kv().delete(Delete.of(Keys.all())).await();
        Ran partly = cliRunner.run("import", file);
        assertThat(partly.code()).as(partly.err()).isEqualTo(3);
        assertThat(partly.err()).contains("left out 1 key", "--make-permanent");
        assertThat(althing.kv().get("app/leased").await()).isEmpty();
        Ran ran = cliRunner.run("import", file, "--make-permanent");
        assertThat(ran.code()).as(ran.err()).isZero();
        assertThat(ran.out()).startsWith("wrote 1236 keys, ");
        assertThat(ran.err()).contains("1 of them had a lease");
        assertThat(pairs(althing)).isEqualTo(before);
    }

    @Test
    void theOutputOfEtcdctlIsReadFromAPipe(Althing althing) {
        String answer =
                "{\"header\":{\"revision\":3},\"kvs\":[{\"key\":\"Zm9v\",\"create_revision\":2,\"mod_revision\":2,"
                        + "\"version\":1,\"value\":\"YmFy\"},{\"key\":\"bm9uZQ==\"}],\"count\":2}\n";
        Ran ran = cliRunner.piping(answer.getBytes(StandardCharsets.UTF_8)).run("import", "-", "-o", "json");
        assertThat(ran.out()).isEqualTo("{\"written\":2,\"bytes\":10,\"leftAlone\":0}\n");
        assertThat(pairs(althing)).containsExactly("foo=bar", "none=");
    }

    @Test
    void existingKeysAreKeptOnRequest(Althing althing) throws Exception {
        althing.kv().put("k0003", "mine").await();
        String file = file(lines(0, 250, "new") + lines(0, 1, "again"));
        assertThat(cliRunner.run("import", file, "--if-absent", "--dry-run").out())
                .isEqualTo("would write 250 keys; 1 exist already and would not be changed\n");
        assertThat(cliRunner.run("import", file, "--dry-run").out())
                .isEqualTo("would write 251 keys; 1 exist already and would be replaced\n");
        assertThat(count(althing)).as("nothing was written").isEqualTo(1);
        assertThat(cliRunner.run("import", file, "--if-absent").out())
                .isEqualTo("wrote 249 keys, 2.0 kB; 2 existed already and were not changed\n");
        assertThat(pairs(althing))
                .contains("k0000=new", "k0003=mine", "k0249=new")
                .hasSize(250);
        assertThat(cliRunner.run("import", file).out()).startsWith("wrote 251 keys, ");
        assertThat(pairs(althing)).contains("k0000=again", "k0003=new");
    }

    @Test
    void anInvalidFileChangesNothing(Althing althing) throws Exception {
        Ran ran = cliRunner.run("import", file(lines(0, 500, "x") + "{\"key\":\"y\"}\n" + lines(500, 501, "x")));
        assertThat(ran.code()).isEqualTo(2);
        assertThat(ran.err())
                .startsWith("althing: line 501: the object has neither a text \"value\"")
                .endsWith("; nothing was written\n");
        assertThat(count(althing)).isZero();
        Ran missing = cliRunner.run("import", directory.resolve("missing").toString());
        assertThat(missing.code()).isEqualTo(2);
        assertThat(missing.err()).contains("there is no file");
        Files.write(directory.resolve("latin"), new byte[] {'{', '"', (byte) 0xe4, '"'});
        assertThat(cliRunner
                        .run("import", directory.resolve("latin").toString())
                        .err())
                .contains("line 1: invalid UTF-8 in this or one of the next lines; nothing was written");
        assertThat(cliRunner.run("import", file("\n")).code())
                .as("no keys at all")
                .isEqualTo(1);
    }

    @Test
    void aBrokenPipeReportsTheWrittenKeys(Althing althing) {
        String cut = lines(0, 230, "x") + "{\"key\":\"k0230\",\"val";
        Ran ran = cliRunner.piping(cut.getBytes(StandardCharsets.UTF_8)).run("import", "-");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err())
                .contains("line 231: the input is incomplete")
                .contains("the first 230 keys were processed and 230 of them written, and no later ones");
        assertThat(count(althing)).isEqualTo(230);
        Ran first =
                cliRunner.piping("nonsense".getBytes(StandardCharsets.UTF_8)).run("import", "-");
        assertThat(first.code()).as("nothing was done").isEqualTo(2);
        assertThat(first.err()).contains("line 1: ").contains("nothing was written");
    }

    @Test
    void aRejectedKeyIsNamed(Althing althing) throws Exception {
        String large = "{\"key\":\"large\",\"value\":\"" + "x".repeat(2_000_000) + "\"}\n";
        Ran ran = cliRunner.run("import", file(lines(0, 150, "x") + large + lines(150, 300, "x")));
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err())
                .contains("line 151, key 'large': ")
                .contains("request is too large")
                .contains("the first 150 keys were processed");
        assertThat(count(althing)).isEqualTo(150);
    }

    @Test
    void aKeyWithoutPermissionIsNamed() throws Exception {
        // Password hashing at the default cost would take most of this test's time.
        try (TestCluster secured = TestCluster.start(1, "--bcrypt-cost=4")) {
            CliRunner anonymous = CliRunner.of(secured);
            anonymous.run("user", "add", "root:r00t");
            anonymous.run("role", "add", "root");
            anonymous.run("user", "grant-role", "root", "root");
            anonymous.run("user", "add", "ann:hers");
            anonymous.run("role", "add", "writer");
            anonymous.run("role", "grant-permission", "writer", "readwrite", "k", "--prefix");
            anonymous.run("user", "grant-role", "ann", "writer");
            assertThat(anonymous.run("auth", "enable").code()).isZero();
            CliRunner ann =
                    CliRunner.of(secured).with("ALTHING_PASSWORD", "hers").as("ann");
            String other = "{\"key\":\"other\",\"value\":\"x\"}\n";
            Ran ran = ann.run("import", file(lines(0, 20, "x") + other + lines(20, 30, "x")));
            assertThat(ran.code()).isEqualTo(1);
            assertThat(ran.err())
                    .contains("line 21, key 'other': ")
                    .contains("permission denied")
                    .contains("the first 20 keys were processed and 20 of them written, and no later ones");
            assertThat(ann.run("get", "--prefix", "k", "--keys-only").lines()).hasSize(20);
        }
    }

    @Test
    void largeValuesGoInSmallTransactions(Althing althing) throws Exception {
        assertThat(cliRunner
                        .run("import", file(lines(0, 40, "x".repeat(100_000))))
                        .code())
                .isZero();
        assertThat(althing.kv().get("k0039").await().map(KeyValue::value).map(Bytes::size))
                .contains(100_000);
    }

    @Test
    void lowerLimitsOfAMemberAreRespected() throws Exception {
        try (TestCluster narrow = TestCluster.start(1, "--max-txn-ops=7");
                Althing althing = narrow.connect()) {
            Ran ran = CliRunner.of(narrow).run("import", file(lines(0, 300, "x")), "--if-absent");
            assertThat(ran.code()).as(ran.err()).isZero();
            assertThat(count(althing)).isEqualTo(300);
        }
    }

    @Test
    void theProgressIsShown() throws Exception {
        String file = file(lines(0, 20_000, "x"));
        assertThat(cliRunner.run("import", file).err()).isEmpty();
        assertThat(cliRunner.watching().run("import", file).err())
                .containsPattern("importing  \\[#*-*] +\\d+ %  \\d+ of 20000 keys");
    }
}
