package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.cli.CliRunner;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The warnings of the console and of `ctl doctor` for the users of a team.
@Tag("extended")
class TeamWarningsTest {
    private static final String STUCK = "branches of transactions that are stuck";
    private static final String DEAD_LETTERS = "could not process: 1";
    private static final String FAILING = "instances of this service that fail";

    @Test
    void aTeamIsWarnedAboutItsOwnProblemsOnly() throws Exception {
        try (var cluster = new SecuredCluster("--participant-networks=127.0.0.0/8");
                var wires = new Wires(cluster)) {
            var ctl = CliRunner.of(cluster.members).with("ALTHING_PASSWORD", Client.PASSWORD);
            for (Client client : List.of(Client.BANK, Client.SHOP_WRITER)) {
                ctl.as("root").run("team", "add", client.role().split(":", 2)[0]);
                ctl.as("root").run("user", "add", client.user + ":" + Client.PASSWORD);
                ctl.as("root").run("user", "grant-role", client.user, client.role());
            }
            causeStuckSaga(wires);
            causeDeadLetterAndFailingInstance(wires);

            for (String warnings : List.of(
                    send(wires, Client.SHOP_WRITER, "POST /ui/attention {}"),
                    ctl.as(Client.SHOP_WRITER.user).run("doctor").out().replaceAll("\\s+", " "))) {
                assertThat(warnings).contains(DEAD_LETTERS, FAILING).doesNotContain(STUCK, "bank");
            }
            for (String warnings : List.of(
                    send(wires, Client.BANK, "POST /ui/attention {}"),
                    ctl.as(Client.BANK.user).run("doctor").out().replaceAll("\\s+", " "))) {
                assertThat(warnings).contains(STUCK).doesNotContain(DEAD_LETTERS, FAILING, "shop");
            }
            assertThat(send(wires, Client.BANK, "GET /metrics"))
                    .contains("althing_user_stored_bytes{user=\"bank:team\"}")
                    .containsOnlyOnce("# TYPE althing_transactions_stuck_branches")
                    .doesNotContain("shop");
        }
    }

    private static void causeStuckSaga(Wires wires) throws Exception {
        send(wires, Client.BANK, """
                Transactions/Begin {id:'bank-saga',kind:SAGA,application:bank,\
                retry:{stuck_after:1},branches:[{name:a,forward:{target:'http://127.0.0.1:1/'}}]}""");
        Polling.await(
                "the saga is stuck",
                Duration.ofSeconds(30),
                () -> send(wires, Client.ANONYMOUS, "GET /metrics").contains("althing_transactions_stuck_branches 1"));
    }

    private static void causeDeadLetterAndFailingInstance(Wires wires) {
        Client shop = Client.SHOP_WRITER;
        String queue = "topic:'shop-orders',group:'shop-mail'";
        send(wires, shop, "Messaging/SaveTopic {topic:{name:'shop-orders',queues:1}}");
        send(wires, shop, "Messaging/SaveGroup {group:{name:'shop-mail'}}");
        send(wires, shop, "Messaging/Seek {" + queue + ",time_millis:0}");
        send(wires, shop, "Messaging/Publish {topic:'shop-orders',messages:[{body:'YQ=='}]}");
        Matcher handle = Pattern.compile("\"handle\":(\"[^\"]+\")")
                .matcher(send(wires, shop, "Messaging/Take {" + queue + ",max_messages:1,expires_after_millis:60000}"));
        assertThat(handle.find()).isTrue();
        send(
                wires,
                shop,
                "Messaging/Settle {" + queue + ",settle:[{handles:[" + handle.group(1) + "],outcome:GIVEN_UP}]}");
        send(wires, shop, "Services/Register {instance:{id:{name:a},service:shop,host:'10.0.0.7'}}");
        send(wires, shop, "Services/ReportHealth {id:{node:'sdk-shop',name:a},health:CRITICAL}");
    }

    private static String send(Wires wires, Client client, String request) {
        try {
            Wire.Reply reply = wires.of("native", request).send(request, client);
            assertThat(reply.isOk()).as(request + ": " + reply.text()).isTrue();
            return reply.text();
        } catch (Exception e) {
            throw new AssertionError(request, e);
        }
    }
}
