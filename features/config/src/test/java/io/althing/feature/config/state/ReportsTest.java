package io.althing.feature.config.state;

import static io.althing.feature.config.state.ConfigFixture.ORDERS;
import static io.althing.feature.config.state.ConfigFixture.client;
import static io.althing.feature.config.state.ConfigFixture.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.model.ReportStatus;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReportsTest {
    private final ConfigFixture config = new ConfigFixture();
    private long release;
    private long lease;

    @BeforeEach
    void publishOnce() {
        release = config.done(publish(ORDERS, "a=1"));
        lease = config.grantLease(1);
    }

    private ConfigOperation report(String client, String ip) {
        return new ConfigOperation.Report(ORDERS, client(client, ip), release, ReportStatus.APPLIED, "", lease);
    }

    private void report(String prefix, int count, IntFunction<String> ip) {
        var commands = new ArrayList<Command>();
        for (int from = 0; from < count; from += ConfigRequest.OPERATIONS_MAX) {
            var operations = IntStream.range(from, from + ConfigRequest.OPERATIONS_MAX)
                    .mapToObj(i -> report(prefix + i, ip.apply(i)))
                    .toList();
            commands.add(ConfigModule.MACHINE.command(ConfigRequest.ofMember(operations)));
        }
        assertThat(config.apply(commands)).asString().doesNotContain("Refusal");
    }

    private List<String> clients() {
        return config.reader().reports(ORDERS).stream()
                .map(each -> each.client().id())
                .toList();
    }

    @Test
    void fromLevelTwoOnTheRecordOfAWatchDoesNotReplaceTheClientsOwnReport() {
        var sent = new ConfigOperation.Report(ORDERS, client("a", "10.0.0.1"), release, ReportStatus.SENT, "", lease);
        config.done(report("a", "10.0.0.1"));
        config.done(sent);
        assertThat(config.reader().reports(ORDERS).getFirst().status()).isEqualTo(ReportStatus.SENT);

        config.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        config.done(report("a", "10.0.0.1"));
        config.done(sent);
        assertThat(config.reader().reports(ORDERS).getFirst().status()).isEqualTo(ReportStatus.APPLIED);
    }

    @Test
    void newReportsReplaceTheOldestOnesFromTheSameAddress() {
        config.done(report("other", "10.0.0.2"));
        config.done(report("first", "10.0.0.1"));
        report("client-", ClientReportWriter.CLIENTS_AT_ADDRESS_MAX, _ -> "10.0.0.1");
        assertThat(clients())
                .hasSizeBetween(
                        ClientReportWriter.CLIENTS_AT_ADDRESS_MAX - 10, ClientReportWriter.CLIENTS_AT_ADDRESS_MAX + 1)
                .contains("other", "client-999")
                .doesNotContain("first");
    }

    @Test
    void aReportOfAFailureIsNotReplacedByReportsOfSuccess() {
        config.apply(new Command.RaiseFeatureLevel(FeatureLevel.SECOND));
        var usual = (ConfigOperation.Report) report("failed", "10.0.0.1");
        config.done(new ConfigOperation.Report(
                usual.namespace(), usual.client(), usual.release(), ReportStatus.REFUSED, "", usual.lease()));
        report("client-", ClientReportWriter.CLIENTS_AT_ADDRESS_MAX, _ -> "10.0.0.1");
        assertThat(clients()).contains("failed").doesNotContain("client-0");
    }

    @Test
    void newReportsReplaceTheOldestOnesOfTheNamespace() {
        config.done(report("first", "10.0.0.1"));
        report("client-", ClientReportWriter.CLIENTS_MAX, i -> "10.1.0." + i % 100);
        assertThat(clients())
                .hasSizeBetween(ClientReportWriter.CLIENTS_MAX - 100, ClientReportWriter.CLIENTS_MAX)
                .contains("client-9999")
                .doesNotContain("first");
    }

    @Test
    void aClientThatMovesToAnotherAddressHasOneReport() {
        config.done(report("client", "10.0.0.1"));
        config.done(report("client", "10.0.0.2"));
        config.done(report("client", "10.0.0.2"));
        assertThat(clients()).containsExactly("client");
        assertThat(ConfigTables.REPORT_ADDRESSES.all().count(config.store.keys(ConfigModule.NUMBER)))
                .isEqualTo(1);
    }

    @Test
    void reportsEndWithTheirLease() {
        config.done(report("client", "10.0.0.1"));
        config.apply(new Command.RevokeLease(lease));
        assertThat(clients()).isEmpty();
        assertThat(ConfigTables.REPORT_ADDRESSES.all().count(config.store.keys(ConfigModule.NUMBER)))
                .isZero();
    }
}
