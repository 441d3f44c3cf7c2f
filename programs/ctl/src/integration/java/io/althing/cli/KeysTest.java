package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.client.Althing;
import io.althing.client.Waiting;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Delete;
import io.althing.client.kv.Keys;
import io.althing.testkit.AlthingTest;
import io.althing.testkit.FreePorts;
import io.althing.testkit.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@AlthingTest
class KeysTest {
    private CliRunner cliRunner;
    private @TempDir Path directory;

    @BeforeEach
    void empty(TestCluster cluster, Althing althing) {
        cliRunner = CliRunner.of(cluster);
        althing.kv().delete(Delete.of(Keys.all())).await();
    }

    @Test
    void anUnreachableClusterIsReportedWithItsAddressAndAdvice() throws IOException {
        String address = "127.0.0.1:" + FreePorts.take(1).get(0);
        Ran ran = new CliRunner().run("get", "k", "--endpoints", address, "--timeout", "1");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err())
                .startsWith("althing: get 'k' had no answer within 1000 ms; tried: [http://" + address + " (")
                .contains("give --endpoints", "`althing up`");
    }

    @Test
    void aRefusedConnectionFailsQuickly() throws IOException {
        String address = "127.0.0.1:" + FreePorts.take(1).get(0);
        Ran ran = new CliRunner().run("get", "k", "--endpoints", address);
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).startsWith("althing: get 'k' had no answer within 200 ms; tried: [http://" + address);
        assertThat(ran.err()).contains("no member listens there");
    }

    @Test
    void aWrittenKeyCanBeRead() {
        Ran put = cliRunner.run("put", "greeting", "hello 書");
        assertThat(put.code()).isZero();
        assertThat(put.out()).matches("written at revision \\d+\n");
        Ran got = cliRunner.run("get", "greeting");
        assertThat(got.code()).isZero();
        assertThat(got.out()).isEqualTo("hello 書\n");
        assertThat(got.err()).isEmpty();
    }

    @Test
    void structuredOutputHasAllAttributes() {
        cliRunner.run("put", "k", "v");
        assertThat(cliRunner.run("get", "k", "-o", "json").out())
                .matches("\\{\"key\":\"k\",\"value\":\"v\",\"createRevision\":\\d+,\"modRevision\":\\d+,"
                        + "\"version\":1}\n");
        assertThat(cliRunner.run("put", "k", "w", "-o", "json").out()).matches("\\{\"revision\":\\d+}\n");
        assertThat(cliRunner.run("get", "k", "-o", "yaml").out())
                .matches("---\nkey: k\nvalue: w\ncreateRevision: \\d+\nmodRevision: \\d+\nversion: 2\n");
        assertThat(cliRunner.run("del", "k", "-o", "json").out()).matches("\\{\"deleted\":1,\"revision\":\\d+}\n");
    }

    @Test
    void binaryValuesPassThroughPipesUnchanged(Althing althing) {
        byte[] bytes = {0, (byte) 0xff, '\n', 27};
        assertThat(cliRunner.piping(bytes).run("put", "blob", "-").code()).isZero();
        assertThat(cliRunner.run("get", "blob").out()).isEqualTo("\\x00\\xff\\n\\x1b\n");
        assertThat(cliRunner.run("get", "blob", "-o", "json").out()).contains("\"valueBase64\":\"AP8KGw==\"");
        assertThat(cliRunner.run("get", "blob", "--raw").code()).isZero();
        assertThat(cliRunner.bytes()).isEqualTo(bytes);
        assertThat(althing.kv().get("blob").await().orElseThrow().value()).isEqualTo(Bytes.of(bytes));
    }

    @Test
    void aValueIsNotTakenForTheNameOfAFile() throws Exception {
        Path file = Files.writeString(directory.resolve("arguments"), "--prefix");
        assertThat(cliRunner.run("put", "handle", "@" + file).code()).isZero();
        assertThat(cliRunner.run("get", "handle").out()).isEqualTo("@" + file + "\n");
    }

    @Test
    void binaryKeysAreAddressedInTheirEscapedForm() {
        assertThat(cliRunner.run("put", "--escaped", "\\xffkey\\\\", "there").code())
                .isZero();
        String shown = cliRunner.run("get", "--prefix", "", "--keys-only").out().strip();
        assertThat(shown).isEqualTo("\\xffkey\\\\");
        assertThat(cliRunner.run("get", "--escaped", shown).out()).isEqualTo("there\n");
    }

    @Test
    void keysWithAPrefixAreShownAsATable() {
        for (int i = 1; i <= 3; i++) {
            cliRunner.run("put", "orders/" + i, "v" + i);
        }
        cliRunner.run("put", "other", "x");
        Ran all = cliRunner.run("get", "orders/", "--prefix");
        assertThat(all.lines()).hasSize(4);
        assertThat(all.lines().getFirst()).matches("KEY +REVISION +VALUE");
        assertThat(all.lines().get(1)).matches("orders/1 +\\d+ +v1");
        assertThat(cliRunner
                        .run("get", "orders/", "--prefix", "--limit", "2", "--keys-only")
                        .lines())
                .containsExactly("orders/1", "orders/2");
        assertThat(cliRunner.run("get", "", "--prefix", "--keys-only").lines()).hasSize(4);
    }

    @Test
    void olderRevisionsCanBeRead(Althing althing) {
        long then = althing.kv().put("k", "old").await().revision();
        althing.kv().put("k", "new").await();
        assertThat(cliRunner.run("get", "k", "--rev", String.valueOf(then)).out())
                .isEqualTo("old\n");
        althing.kv().compact(then + 1).await();
        Ran gone = cliRunner.run("get", "k", "--rev", String.valueOf(then));
        assertThat(gone.code()).isEqualTo(1);
        assertThat(gone.err()).contains("compacted").contains("--rev");
    }

    @Test
    void missingKeysAreReported() {
        Ran got = cliRunner.run("get", "nothing");
        assertThat(got.code()).isEqualTo(1);
        assertThat(got.out()).isEmpty();
        assertThat(got.err()).contains("there is no key 'nothing'").contains("ctl ls");
        assertThat(cliRunner.run("del", "nothing").code()).isEqualTo(1);
        assertThat(cliRunner.run("get", "no/", "--prefix").code()).isEqualTo(1);
        assertThat(cliRunner.run("ls", "no/").code()).isEqualTo(1);
    }

    @Test
    void severalKeysAreDeletedOnlyAfterConfirmation(Althing althing) {
        cliRunner.run("put", "a/1", "x");
        cliRunner.run("put", "a/2", "x");
        Ran unattended = cliRunner.run("del", "a/", "--prefix");
        assertThat(unattended.code()).isEqualTo(2);
        assertThat(unattended.err()).contains("2 keys").contains("--yes");
        assertThat(cliRunner.typing("n").run("del", "a/", "--prefix").code()).isEqualTo(1);
        assertThat(cliRunner.questions()).last().asString().contains("2 keys with the prefix 'a/'");
        assertThat(althing.kv().count(Keys.prefix("a/")).await()).isEqualTo(2);
        assertThat(cliRunner.typing("y").run("del", "a/", "--prefix").out()).startsWith("deleted 2 keys");
        cliRunner.run("put", "a/3", "x");
        assertThat(cliRunner.run("del", "a/", "--prefix", "--yes").code()).isZero();
        assertThat(althing.kv().count(Keys.prefix("a/")).await()).isZero();
    }

    @Test
    void invalidArgumentsAreRefused() {
        for (String[] wrong : new String[][] {
            {"get"},
            {"get", "k", "--no-such"},
            {"get", ""},
            {"get", "k", "-o", "xml"},
            {"put", "k"},
            {"put", "k", "--five"},
            {"put", "k", "v", "--lease", "zz"},
            {"get", "k", "--endpoints", "ftp://x"},
            {"lease"},
            {"lock"}
        }) {
            Ran ran = cliRunner.run(wrong);
            assertThat(ran.code()).as(String.join(" ", wrong)).isEqualTo(2);
            assertThat(ran.err())
                    .as(String.join(" ", wrong))
                    .startsWith("althing: ")
                    .doesNotContain("Exception");
        }
        assertThat(cliRunner.run("put", "k", "--five").err()).contains("after `--`");
        assertThat(cliRunner.run("put", "k", "--", "--five").code()).isZero();
        assertThat(cliRunner.run("get", "k").out()).isEqualTo("--five\n");
        assertThat(cliRunner.run("put", "k", "-5").code())
                .as("a number is no option")
                .isZero();
    }

    @Test
    void anUnreachableClusterIsNamed() {
        Ran ran = cliRunner.run("get", "k", "--endpoints", "127.0.0.1:1", "--timeout", "1");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("127.0.0.1:1").contains("--endpoints");
    }

    @Test
    void helpListsTheOptions() {
        assertThat(cliRunner.run("get", "--help").out()).contains("Usage: althing ctl get", "--rev", "--endpoints");
    }

    @Test
    void anEditorChangesAValueAndTheLeaseStays(Althing althing) throws Exception {
        String lease = cliRunner.run("lease", "grant", "600").out().strip();
        cliRunner.run("put", "conf", "mode: old", "--lease", lease);
        cliRunner.with("EDITOR", "sed -i s/old/new/");
        assertThat(cliRunner.run("edit", "conf").out()).startsWith("written at revision");
        assertThat(cliRunner.run("get", "conf").out()).isEqualTo("mode: new\n");
        assertThat(cliRunner.run("get", "conf", "-o", "json").out()).contains("\"lease\":\"" + lease + "\"");
        Ran same = cliRunner.run("edit", "conf");
        assertThat(same.err()).contains("nothing was changed");
        Path editor = Files.writeString(directory.resolve("editor"), "echo by hand > \"$1\"\n");
        cliRunner.with("EDITOR", "sh " + editor).run("edit", "brand-new");
        assertThat(althing.kv().get("brand-new").await().orElseThrow().value().utf8())
                .isEqualTo("by hand");
        assertThat(cliRunner.with("EDITOR", "false").run("edit", "conf").code()).isEqualTo(1);
    }

    @Test
    void anEditDoesNotOverwriteOtherChanges(TestCluster cluster, Althing althing) throws Exception {
        cliRunner.run("put", "conf", "mine");
        // The editor waits until another client has written the key.
        Path isOpen = directory.resolve("open");
        Path mayEnd = directory.resolve("end");
        Path editor = Files.writeString(
                directory.resolve("editor"),
                "echo edited > \"$1\"; touch " + isOpen + "; until [ -e " + mayEnd + " ]; do sleep 0.05; done\n");
        Thread other = Thread.startVirtualThread(() -> {
            Waiting.until(() -> Files.exists(isOpen));
            althing.kv().put("conf", "theirs").await();
            try {
                Files.createFile(mayEnd);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        Ran ran = cliRunner.with("EDITOR", "sh " + editor).run("edit", "conf");
        other.join();
        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.err()).contains("another client changed 'conf'");
        Path kept = Path.of(ran.err().replaceFirst("(?s).*your text is in ([^;]+);.*", "$1"));
        assertThat(Files.readString(kept)).isEqualTo("edited\n");
        Files.delete(kept);
        assertThat(althing.kv().get("conf").await().orElseThrow().value().utf8())
                .isEqualTo("theirs");
    }

    @Test
    void aLeaseShowsItsKeys() {
        String lease = cliRunner.run("lease", "grant", "600").out().strip();
        cliRunner.run("put", "attached", "x", "--lease", lease);
        assertThat(cliRunner.run("lease", "show", lease).lines())
                .satisfies(lines ->
                        assertThat(lines.getFirst()).matches("lease " + lease + " ends in \\d+ of 600 s; keys: 1"))
                .endsWith("attached");
        assertThat(cliRunner.run("lease", "show", lease, "-o", "json").out())
                .contains("\"keys\":[{\"key\":\"attached\"}]");
        assertThat(cliRunner.run("lease", "list").lines()).contains(lease);
        assertThat(cliRunner.run("lease", "keep-alive", lease, "--once").out())
                .isEqualTo("lease " + lease + " keepalived with TTL(600)\n");
        assertThat(cliRunner.run("lease", "timetolive", lease).code())
                .as("etcdctl's word")
                .isZero();
        assertThat(cliRunner.run("lease", "revoke", lease).code()).isZero();
        assertThat(cliRunner.run("lease", "list").lines()).doesNotContain(lease);
        Ran ended = cliRunner.run("lease", "keep-alive", lease, "--once");
        assertThat(ended.code()).isEqualTo(1);
        assertThat(ended.err()).contains("lease " + lease + " does not exist or has ended");
        assertThat(cliRunner.run("get", "attached").code()).isEqualTo(1);
        assertThat(cliRunner.run("lease", "show", lease).code()).isEqualTo(1);
        assertThat(cliRunner.run("lease", "revoke", lease).code()).isEqualTo(1);
    }
}
