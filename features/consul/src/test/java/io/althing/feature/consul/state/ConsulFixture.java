package io.althing.feature.consul.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.ConsulResponse.OperationError;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.platform.state.Refusal;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.StateMachineModules;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/// A store in memory with the module, and short methods for tests.
final class ConsulFixture {
    final ConsulModule module = ConsulModule.MACHINE;
    final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(module));
    private long index;
    private long lastId;

    CommandResult apply(Command command) {
        var result = store.apply(1, ++index, List.of(command)).getFirst();
        store.publish();
        return result;
    }

    ModuleResponse send(ConsulRequest request) {
        return ((CommandResult.ModuleResult) apply(module.command(request))).response();
    }

    ConsulView view() {
        return new ConsulView(store.keys(ConsulModule.NUMBER));
    }

    /// Executes operations that succeed, and returns the entries of each.
    List<List<KvEntry>> done(KvOperation... operations) {
        var response = send(new ConsulRequest.Execute(List.of(operations)));
        assertThat(response).isInstanceOf(ConsulResponse.Done.class);
        return ((ConsulResponse.Done) response).results();
    }

    /// Executes operations of which some fail.
    List<OperationError> errors(KvOperation... operations) {
        var response = send(new ConsulRequest.Execute(List.of(operations)));
        assertThat(response).isInstanceOf(ConsulResponse.Failed.class);
        return ((ConsulResponse.Failed) response).errors();
    }

    Refusal.Reason error(KvOperation operation) {
        return errors(operation).getFirst().refusal().reason();
    }

    /// Sends a request that is refused.
    Refusal.Reason refusal(ConsulRequest request) {
        var response = send(request);
        assertThat(response).isInstanceOf(Refusal.class);
        return ((Refusal) response).reason();
    }

    KvEntry entry(String key) {
        var entry = view().entry(key);
        assertThat(entry).as(key).isNotNull();
        return entry;
    }

    ConsulSession session() {
        return session(false, Duration.ZERO);
    }

    ConsulSession session(boolean deletesKeys, Duration lockDelay) {
        long id = ++lastId;
        var session = new ConsulSession(
                new UUID(1, id),
                1_000 + id,
                "name",
                "node",
                List.of("serfHealth"),
                List.of(),
                lockDelay,
                deletesKeys,
                Duration.ofSeconds(10));
        assertThat(send(new ConsulRequest.CreateSession(session))).isInstanceOf(ConsulResponse.Done.class);
        return session;
    }

    void expire(long lease) {
        apply(new Command.ExpireLeases(1, List.of(lease)));
    }

    static KvOperation set(String key, String value) {
        return new KvOperation(Verb.SET, key, Bytes.utf8(value), 0, 0, null);
    }

    static KvOperation cas(String key, String value, long index) {
        return new KvOperation(Verb.CAS, key, Bytes.utf8(value), 0, index, null);
    }

    static KvOperation lock(String key, String value, ConsulSession session) {
        return new KvOperation(Verb.LOCK, key, Bytes.utf8(value), 0, 0, session.id());
    }

    static KvOperation unlock(String key, String value, ConsulSession session) {
        return new KvOperation(Verb.UNLOCK, key, Bytes.utf8(value), 0, 0, session.id());
    }

    static KvOperation of(Verb verb, String key) {
        return KvOperation.of(verb, key);
    }

    static KvOperation at(Verb verb, String key, long index) {
        return new KvOperation(verb, key, Bytes.EMPTY, 0, index, null);
    }

    void checkInvariants() {
        module.checkInvariants(store.keys(ConsulModule.NUMBER));
    }
}
