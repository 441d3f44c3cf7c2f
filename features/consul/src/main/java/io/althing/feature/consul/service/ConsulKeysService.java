package io.althing.feature.consul.service;

import static io.althing.platform.authentication.AuthenticationInterceptor.currentCaller;
import static io.althing.platform.authentication.AuthenticationInterceptor.respondToCaller;
import static io.althing.platform.grpc.UnaryResponses.respond;

import io.althing.api.v1.ConsulChangeResponse;
import io.althing.api.v1.ConsulKey;
import io.althing.api.v1.ConsulKeysGrpc;
import io.althing.api.v1.ConsulLockHolder;
import io.althing.api.v1.DeleteConsulKeyRequest;
import io.althing.api.v1.GetConsulKeyRequest;
import io.althing.api.v1.ListConsulKeysRequest;
import io.althing.api.v1.ListConsulKeysResponse;
import io.althing.api.v1.PutConsulKeyRequest;
import io.althing.feature.consul.state.Confirmations;
import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulResponse;
import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.ConsulView;
import io.althing.feature.consul.state.KeyPage;
import io.althing.feature.consul.state.KeyScope;
import io.althing.feature.consul.state.KvEntry;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.platform.ProtocolContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ByteStrings;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.state.Refusal;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Implements the gRPC service `althing.v1.ConsulKeys`, with which operators read and change the
/// keys that Consul's clients use.
public final class ConsulKeysService extends ConsulKeysGrpc.ConsulKeysImplBase {
    private static final int LIST_DEFAULT = 100;
    private static final int LIST_MAX = 1_000;

    private final StateAccess<ConsulRequest> state;

    public ConsulKeysService(ProtocolContext context) {
        this.state = context.access(ConsulModule.MACHINE);
    }

    private <T> CompletableFuture<T> read(
            Caller caller, ReadPermission permission, KeyScope name, Function<KeyspaceView, T> read) {
        return state.read(caller, permission, keys -> {
            if (!Confirmations.hasAll(keys, List.of(name)) && state.mayRead(caller, toReadPartOf(name))) {
                throw Confirmations.refusal();
            }
            return read.apply(keys);
        });
    }

    private static ReadPermission toRead(String key) {
        return ReadPermission.of(ConsulView.nameOfKey(key));
    }

    private static ReadPermission toReadPartOf(KeyScope name) {
        return name.isPrefix()
                ? ReadPermission.partOf(KeyRange.prefix(ConsulView.nameOfKey(name.key())))
                : toRead(name.key());
    }

    @Override
    public void get(GetConsulKeyRequest request, StreamObserver<ConsulKey> call) {
        respondToCaller(
                call,
                caller -> read(caller, toRead(request.getKey()), new KeyScope(false, request.getKey()), keys -> {
                    var entry = new ConsulView(keys).entry(request.getKey());
                    if (entry == null) {
                        throw Reason.NO_SUCH_KEY.because("there is no such key among those of Consul's clients");
                    }
                    return describe(keys, caller, entry)
                            .setValue(ByteStrings.toByteString(entry.value()))
                            .build();
                }));
    }

    @Override
    public void list(ListConsulKeysRequest request, StreamObserver<ListConsulKeysResponse> call) {
        Caller caller = currentCaller();
        var name = new KeyScope(true, request.getPrefix());
        respond(call, () -> read(caller, ReadPermission.ANY_USER, name, keys -> list(keys, caller, request)));
    }

    private ListConsulKeysResponse list(KeyspaceView keys, Caller caller, ListConsulKeysRequest request) {
        var page = KeyPage.read(
                keys,
                request.getPrefix(),
                request.getSeparator(),
                request.getPage(),
                request.getLimit() <= 0 ? LIST_DEFAULT : Math.min(request.getLimit(), LIST_MAX),
                key -> state.mayRead(caller, toRead(key)));
        var response =
                ListConsulKeysResponse.newBuilder().setRevision(keys.revision()).setNextPage(page.token());
        for (KeyPage.Item item : page.items()) {
            response.addKeys(
                    item.entry() instanceof KvEntry entry
                            ? describe(keys, caller, entry)
                            : ConsulKey.newBuilder().setKey(item.name()).setFolder(true));
        }
        return response.build();
    }

    private ConsulKey.Builder describe(KeyspaceView keys, Caller caller, KvEntry entry) {
        var key = ConsulKey.newBuilder()
                .setKey(entry.key())
                .setFlags(entry.flags())
                .setLockIndex(entry.lockIndex())
                .setCreateIndex(entry.createRevision())
                .setModifyIndex(entry.changeRevision())
                .setSizeBytes(entry.value().length());
        if (entry.session() instanceof UUID id) {
            var holder = ConsulLockHolder.newBuilder().setId(id.toString());
            var session = new ConsulView(keys).session(id);
            if (session != null
                    && state.mayRead(
                            caller,
                            ReadPermission.of(
                                    ConsulView.nameOfSession(session.value().node())))) {
                holder.setName(session.value().name()).setNode(session.value().node());
            }
            key.setSession(holder);
        }
        return key;
    }

    @Override
    public void put(PutConsulKeyRequest request, StreamObserver<ConsulChangeResponse> call) {
        respond(call, () -> {
            if (request.getKey().isEmpty()) {
                throw new IllegalArgumentException("the key must not be empty");
            }
            // Consul's Go clients reject a key with a leading slash, or remove the slash.
            if (request.getKey().startsWith("/") && request.getIfIndex() == 0) {
                throw new IllegalArgumentException("the keys of Consul's clients begin without a slash: remove it");
            }
            return write(
                    currentCaller(),
                    new KvOperation(
                            request.hasIfIndex() ? Verb.CAS : Verb.SET,
                            request.getKey(),
                            ByteStrings.toBytes(request.getValue()),
                            request.getFlags(),
                            request.getIfIndex(),
                            null));
        });
    }

    @Override
    public void delete(DeleteConsulKeyRequest request, StreamObserver<ConsulChangeResponse> call) {
        respond(call, () -> {
            if (request.getPrefix() && request.hasIfIndex()) {
                throw new IllegalArgumentException(
                        "if_index works only for a single key, not for a prefix: leave one of them out");
            }
            if (request.getKey().isEmpty() && !request.getPrefix()) {
                throw new IllegalArgumentException("the key must not be empty, unless it is a prefix");
            }
            Verb verb = request.getPrefix() ? Verb.DELETE_TREE : request.hasIfIndex() ? Verb.DELETE_CAS : Verb.DELETE;
            return write(
                    currentCaller(),
                    new KvOperation(verb, request.getKey(), Bytes.EMPTY, 0, request.getIfIndex(), null));
        });
    }

    CompletableFuture<ConsulChangeResponse> write(Caller caller, KvOperation operation) {
        var request = new ConsulRequest.Execute(List.of(operation));
        return state.write(caller, request, ConsulResponse.class, (response, revision) -> {
            if (response instanceof ConsulResponse.Failed(var errors)) {
                throw RequestErrors.of(explain(errors.getFirst().refusal(), operation));
            }
            List<KvEntry> written = ((ConsulResponse.Done) response).results().getFirst();
            return ConsulChangeResponse.newBuilder()
                    .setRevision(revision)
                    .setModifyIndex(written.isEmpty() ? 0 : written.getFirst().changeRevision())
                    .build();
        });
    }

    /// Replaces the message of a failed compare-and-set by a message that names the next step. The
    /// state machine uses Consul's own messages, which name none. Other refusals are returned
    /// unchanged.
    private static Refusal explain(Refusal refusal, KvOperation operation) {
        String cause = operation.index() == 0
                ? "the key exists already"
                : "the key does not have the index " + operation.index() + " any more";
        return refusal.reason() == Reason.CHANGED
                ? new Refusal(Reason.CHANGED, cause + ", so nothing was changed: read it again")
                : refusal;
    }
}
