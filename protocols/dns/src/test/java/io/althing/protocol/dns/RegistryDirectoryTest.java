package io.althing.protocol.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.model.Instance;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.feature.registry.state.model.InstanceState;
import io.althing.feature.registry.state.model.Node;
import io.althing.node.Outcome;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/// What is in the registry of a member, over DNS.
class RegistryDirectoryTest {
    private final DnsFixture fixture = new DnsFixture(Map.of());

    @AfterEach
    void stop() {
        fixture.close();
    }

    private void write(Command command) throws Exception {
        var written = new CompletableFuture<Outcome<CommandResult>>();
        fixture.member.write(command, written::complete);
        assertThat(written.get(10, TimeUnit.SECONDS)).isInstanceOf(Outcome.Answered.class);
    }

    private void register(String node, String service, InstanceState state) throws Exception {
        var instance = new Instance(
                new InstanceId(node, service),
                service,
                "",
                80,
                List.of(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap(),
                1,
                1,
                false);
        write(RegistryRequest.of(
                        new RegistryOperation.PutNode(
                                new Node(
                                        node,
                                        "",
                                        "10.0.0.1",
                                        Collections.emptySortedMap(),
                                        Collections.emptySortedMap()),
                                RegistryOperation.ANY),
                        new RegistryOperation.PutInstance(instance, state, 0, RegistryOperation.ANY))
                .command());
    }

    private Message ask(String name, int type) throws IOException {
        var resolver = new SimpleResolver(fixture.udp());
        resolver.setTimeout(Duration.ofSeconds(10));
        return resolver.send(Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN)));
    }

    private String answer(String name, int type) throws IOException {
        Message response = ask(name, type);
        List<Record> records = response.getSection(Section.ANSWER);
        return records.isEmpty()
                ? Rcode.string(response.getRcode())
                : records.getFirst().rdataToString();
    }

    @Test
    void findsServicesAndNodesInAnyCase() throws Exception {
        register("Host-A", "Web", InstanceState.UP);
        register("b", "db", InstanceState.DRAINING);
        assertThat(answer("web.service.consul.", Type.A)).isEqualTo("10.0.0.1");
        assertThat(answer("web.service.consul.", Type.SRV)).isEqualTo("1 1 80 Host-A.node.dc1.consul.");
        assertThat(answer("host-a.node.consul.", Type.A)).isEqualTo("10.0.0.1");
        assertThat(answer("1.0.0.10.in-addr.arpa.", Type.PTR)).isEqualTo("Host-A.node.dc1.consul.");
        assertThat(answer("db.service.consul.", Type.A)).isEqualTo("NXDOMAIN");
    }

    @Test
    void aServiceHasTheInstancesOfAllItsSpellings() throws Exception {
        register("a", "Web", InstanceState.UP);
        register("b", "web", InstanceState.UP);
        define("My-Web", "WEB", PreparedQuery.Template.NONE);
        assertThat(ask("web.service.consul.", Type.SRV).getSection(Section.ANSWER))
                .hasSize(2);
        assertThat(ask("my-web.query.consul.", Type.SRV).getSection(Section.ANSWER))
                .hasSize(2);
    }

    private void define(String name, String service, PreparedQuery.Template template) throws Exception {
        var target = new PreparedQuery.Target(
                service,
                0,
                List.of(),
                false,
                List.of(),
                "",
                List.of(),
                Collections.emptySortedMap(),
                Collections.emptySortedMap());
        var query = new PreparedQuery(UUID.randomUUID(), name, null, "", template, target, "10s");
        write(ConsulModule.MACHINE.command(new ConsulRequest.PutQuery(query, null)));
    }

    @Test
    void executesPreparedQueries() throws Exception {
        register("a", "web", InstanceState.UP);
        define("my.web", "web", PreparedQuery.Template.NONE);
        define("geo-", "${name.suffix}", new PreparedQuery.Template(true, "", false));
        assertThat(answer("my.web.query.consul.", Type.A)).isEqualTo("10.0.0.1");
        assertThat(answer("geo-web.query.dc1.consul.", Type.SRV)).isEqualTo("1 1 80 a.node.dc1.consul.");
        assertThat(ask("geo-web.query.consul.", Type.A)
                        .getSection(Section.ANSWER)
                        .getFirst()
                        .getTTL())
                .isEqualTo(10);
        assertThat(answer("geo-db.query.consul.", Type.A)).isEqualTo("NXDOMAIN");
        assertThat(answer("other.query.consul.", Type.A)).isEqualTo("NXDOMAIN");
    }

    @Test
    void queriesAboveTheLimitOfItsUserAreDropped() throws Exception {
        write(new AuthChange.AddUser("root", ""));
        write(new AuthChange.GrantRole("root", "root"));
        write(new AuthChange.AddUser("anonymous@dns", ""));
        write(new AuthChange.LimitUser("anonymous@dns", UserLimits.of(UserLimit.BYTES_PER_SECOND, 1)));
        write(new AuthChange.Enable(Bytes.utf8("key")));
        assertThat(answer("web.service.consul.", Type.A)).isEqualTo("NXDOMAIN");

        var resolver = new SimpleResolver(fixture.udp());
        resolver.setTimeout(Duration.ofMillis(500));
        var query = Message.newQuery(Record.newRecord(Name.fromString("web.service.consul."), Type.A, DClass.IN));

        assertThat(resolver.sendAsync(query)).failsWithin(Duration.ofSeconds(60));
    }

    @Test
    void readsWithThePermissionsOfItsUserOnly() throws Exception {
        register("a", "web", InstanceState.UP);
        register("a", "db", InstanceState.UP);
        register("b", "WEB", InstanceState.UP);
        define("any", "web", PreparedQuery.Template.NONE);
        write(new AuthChange.AddUser("root", ""));
        write(new AuthChange.GrantRole("root", "root"));
        write(new AuthChange.Enable(Bytes.utf8("key")));
        assertThat(answer("web.service.consul.", Type.A)).isEqualTo("REFUSED");

        Command[] changes = {
            new AuthChange.AddUser("anonymous@dns", ""),
            new AuthChange.AddRole("web"),
            new AuthChange.GrantPermission(
                    "web",
                    new RangePermission(RangePermission.Access.READ, KeyRange.single(RegistryView.serviceName("web")))),
            new AuthChange.GrantRole("anonymous@dns", "web")
        };
        for (Command change : changes) {
            write(new Command.Authenticated("root", change));
        }
        assertThat(answer("web.service.consul.", Type.A)).isEqualTo("10.0.0.1");
        assertThat(answer("db.service.consul.", Type.A)).isEqualTo("NXDOMAIN");
        assertThat(answer("a.node.consul.", Type.A)).isEqualTo("NXDOMAIN");
        for (String name : List.of("web.service.consul.", "any.query.consul.")) {
            assertThat(ask(name, Type.SRV).getSection(Section.ANSWER)).as(name).hasSize(1);
        }
    }
}
