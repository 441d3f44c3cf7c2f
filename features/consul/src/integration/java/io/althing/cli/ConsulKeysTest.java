package io.althing.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner.Ran;
import io.althing.testkit.TestCluster;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `ctl consul`, at a member without Consul's protocol.
class ConsulKeysTest {
    private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Ran run(String command) {
        return CliRunner.of(cluster).run(("consul " + command).split(" "));
    }

    private static String out(String command) {
        Ran ran = run(command);
        assertThat(ran.code()).as(ran.err()).isZero();
        return ran.out().strip();
    }

    private static String refusal(String command) {
        Ran ran = run(command);
        assertThat(ran.code()).as(ran.out()).isNotZero();
        return ran.err();
    }

    @Test
    void aKeyIsChangedOnlyAtTheRequiredIndex() {
        String first =
                out("put pool 5 --if-index 0 --flags 18446744073709551615").replaceAll("\\D", "");
        assertThat(out("get pool -o json")).contains("\"flags\":18446744073709551615", "\"modifyIndex\":" + first);
        assertThat(refusal("put pool 6 --if-index 0")).contains("'pool'", "exists already");
        out("put pool 7 --if-index " + first);
        assertThat(refusal("put pool 8 --if-index " + first)).contains("does not have the index " + first);
        assertThat(refusal("delete pool --if-index " + first)).contains("nothing was changed");
        assertThat(out("get pool")).isEqualTo("7");
        out("delete pool");
        assertThat(refusal("delete pool")).contains("'pool'", "no such key");
    }

    @Test
    void aFolderIsListedOnceAndDeletedAfterAConfirmation() {
        out("put shop/db/host a");
        out("put shop/db/port b");
        out("put shop/name c");
        assertThat(out("list shop/").lines().map(line -> line.split(" ", 2)[0]))
                .containsExactly("KEY", "shop/db/", "shop/name");
        assertThat(refusal("delete --prefix shop/db/")).contains("delete 2 keys with the prefix", "--yes");
        out("delete --prefix shop/db/ --yes");
        assertThat(out("list shop/ -r")).contains("shop/name").doesNotContain("shop/db");
    }

    @Test
    void whatConsulsClientsCouldNotReadIsRefused() {
        assertThat(refusal("put /rooted x")).contains("without a slash");
        assertThat(refusal("put k x --flags 18446744073709551616")).contains("--flags must be from 0");
        assertThat(CliRunner.of(cluster)
                        .piping(new byte[(512 << 10) + 1])
                        .run("consul", "put", "k", "-")
                        .err())
                .contains("at most 524288");
    }
}
