package io.althing.feature.config.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.config.state.model.CanaryRule;
import io.althing.feature.config.state.model.ConfigClient;
import io.althing.feature.config.state.model.Draft;
import io.althing.feature.config.state.model.FileFormat;
import io.althing.feature.config.state.model.NamespaceFile;
import io.althing.feature.config.state.model.NamespaceId;
import io.althing.feature.config.state.model.ReportStatus;
import io.althing.platform.state.Refusal;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/// A store in memory with the module, and short methods for tests.
final class ConfigFixture {
    static final NamespaceId ORDERS = NamespaceId.of("orders", "application");

    final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(ConfigModule.MACHINE));

    /// The user and the time of the next requests.
    String user = "ann";

    long nowMillis = 1_000;

    private long index;

    CommandResult apply(Command command) {
        return apply(List.of(command)).getFirst();
    }

    /// Applies one log entry with several commands.
    List<CommandResult> apply(List<Command> commands) {
        var results = store.apply(1, ++index, nowMillis, commands);
        store.publish();
        ConfigModule.MACHINE.checkInvariants(store.keys(ConfigModule.NUMBER));
        return results;
    }

    ConfigRequest request(long number, ConfigOperation... operations) {
        return new ConfigRequest(user, "a reason", number, List.of(operations));
    }

    /// @param number of the request
    ModuleResponse send(long number, ConfigOperation... operations) {
        return ((CommandResult.ModuleResult) apply(ConfigModule.MACHINE.command(request(number, operations))))
                .response();
    }

    /// Executes operations that succeed.
    ///
    /// @return the revision
    long done(ConfigOperation... operations) {
        var response = send(0, operations);
        assertThat(response).isInstanceOf(ConfigChanged.class);
        return ((ConfigChanged) response).revision();
    }

    Refusal.Reason refusal(ConfigOperation... operations) {
        long revision = store.revision();
        var response = send(0, operations);
        assertThat(response).isInstanceOf(Refusal.class);
        assertThat(store.revision()).isEqualTo(revision);
        return ((Refusal) response).reason();
    }

    ConfigReader reader() {
        return new ConfigReader(store.keys(ConfigModule.NUMBER));
    }

    /// What a client gets; empty if there is no file.
    String text(NamespaceId id, ConfigClient client) {
        var config = reader().read(id, client);
        return config == null ? "" : config.file().text();
    }

    String text(NamespaceId id) {
        return text(id, ConfigClient.NONE);
    }

    Draft draft(NamespaceId id) {
        return Objects.requireNonNull(reader().draft(id), id.path());
    }

    long grantLease(long id) {
        apply(Command.GrantLease.ofSeconds(id, 10));
        return id;
    }

    static NamespaceFile properties(String text) {
        return new NamespaceFile(FileFormat.PROPERTIES, text);
    }

    static ConfigOperation.Publish publish(NamespaceId id, String text) {
        return new ConfigOperation.Publish(id, properties(text), ConfigOperation.ANY, 0);
    }

    static ConfigOperation.SaveDraft save(NamespaceId id, String text, long base) {
        return new ConfigOperation.SaveDraft(id, properties(text), base, ConfigOperation.ANY);
    }

    static ConfigOperation.StartCanary canary(
            NamespaceId id, String text, CanaryRule rule, int haltAfterFailures, long promoteAfterMillis) {
        return new ConfigOperation.StartCanary(
                id, "canary", properties(text), rule, haltAfterFailures, promoteAfterMillis, 0);
    }

    static CanaryRule ip(String... ips) {
        return new CanaryRule(
                new TreeSet<>(List.of(ips)), Collections.emptySortedSet(), Collections.emptySortedSet(), 0);
    }

    static CanaryRule percent(int percent) {
        return new CanaryRule(
                Collections.emptySortedSet(), Collections.emptySortedSet(), Collections.emptySortedSet(), percent);
    }

    static ConfigClient client(String id, String ip) {
        return new ConfigClient(id, ip, "", Collections.emptySortedSet());
    }

    ConfigOperation.Report report(NamespaceId id, String client, long release, ReportStatus status, long lease) {
        return new ConfigOperation.Report(id, client(client, ""), release, status, "a message", lease);
    }
}
