package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner;
import io.althing.client.AlthingOptions;
import io.althing.client.transaction.Branch;
import io.althing.client.transaction.Saga;
import io.althing.client.transaction.Target;
import io.althing.client.transaction.TransactionOptions;
import io.althing.testkit.TestCluster;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What was allowed below feature level 3 keeps working, and `doctor` says how to end it.
@Tag("extended")
class OlderTeamsTest {
    private static final String ID = "0f8fad5b-d9cb-469f-a165-7086772895";

    private final AtomicInteger level = new AtomicInteger(2);

    @AutoClose
    private final TestCluster cluster = TestCluster.inJvm(1, "--bcrypt-cost=4", "--kubernetes-controllers=none")
            .withFlags(_ -> List.of("--feature-level-max=" + level.get()))
            .withProtocols("consul")
            .startAll()
            .enableAuthentication("secret");

    private CliRunner.Ran ctl(String user, String command) {
        return CliRunner.of(cluster).with("ALTHING_PASSWORD", "secret").as(user).run(command.split(" "));
    }

    private void asRoot(String... commands) {
        for (String command : commands) {
            CliRunner.Ran ran = ctl("root", command);
            assertThat(ran.code()).as(ran.err()).isZero();
        }
    }

    private Wire.Reply consul(String user, String path, String body) throws IOException {
        return SecuredCluster.http(
                cluster.protocolPort(0, "consul"),
                "PUT",
                path,
                Map.of("X-Consul-Token", user + ":secret"),
                body.replace('\'', '"'));
    }

    private Wire.Reply register(String user, String team, String number) throws IOException {
        return consul(user, "/v1/agent/service/register", "{'ID':'" + ID + number + "','Name':'" + team + "'}");
    }

    private int countAfterBegin() {
        try (var ann = cluster.connect(AlthingOptions.defaults().login("ann", "secret"))) {
            ann.transactions()
                    .with(TransactionOptions.of("shop"))
                    .start(Saga.of(ID + "00").step(Branch.of("a", Target.worker("shop-worker", "a"))))
                    .await();
        }
        return ctl("ann", "tx list").out().split(ID, -1).length - 1;
    }

    @Test
    void doctorListsWhatOlderTeamsAndTokensMayDoAndItsAdviceEndsThat() throws IOException {
        asRoot("team add shop", "user add ann:secret", "user grant-role ann shop:writer");
        String token = "{'AccessorID':'" + ID + "99','ServiceIdentities':[{'ServiceName':'web'}]}";
        assertThat(consul("root", "/v1/acl/token", token).isOk()).isTrue();
        assertThat(countAfterBegin()).isOne();

        level.set(3);
        cluster.stop(0);
        cluster.restart(0);
        cluster.awaitServing(0);
        Polling.await(
                "the narrowed roles",
                () -> ctl("root", "role get shop:writer").out().contains("registry"));
        asRoot("team add bank", "user add bob:secret", "user grant-role bob bank:writer");

        assertThat(countAfterBegin()).as("a repeated request").isOne();
        assertThat(register("ann", "shop", "01").isOk()).isTrue();
        assertThat(register("bob", "bank", "02").text()).contains("begin it with bank-");
        assertThat(ctl("root", "doctor").out())
                .contains("shared-ids-of-shop", "`ctl role delete ROLE`", "consul-rules@", "consul acl token update")
                .doesNotContain("shared-ids-of-bank");

        asRoot("role delete shared-ids-of-shop --yes");
        assertThat(consul("root", "/v1/acl/token/" + ID + "99", token).isOk()).isTrue();

        assertThat(register("ann", "shop", "01").isOk())
                .as("an existing instance")
                .isTrue();
        assertThat(register("ann", "shop", "03").text()).contains("begin it with shop-");
        assertThat(ctl("root", "doctor --all").out()).contains("no permission reaches further");
    }
}
