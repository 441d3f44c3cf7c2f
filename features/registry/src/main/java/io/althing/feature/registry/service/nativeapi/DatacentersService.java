package io.althing.feature.registry.service.nativeapi;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.althing.api.v1.DatacentersGrpc;
import io.althing.api.v1.ListDatacentersRequest;
import io.althing.api.v1.ListDatacentersResponse;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.api.v1.RegistryMark;
import io.althing.feature.registry.state.HistoryMark;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryRequest;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.RegistryView.Changed;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryExport;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.cluster.SiteState;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.KeyspaceView;
import io.althing.store.watch.KeyEvent;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Implements the gRPC service `althing.v1.Datacenters`. It lists the followed data centres, and
/// lets other clusters copy this cluster's registry.
public final class DatacentersService extends DatacentersGrpc.DatacentersImplBase {
    private static final long WAIT_MILLIS_MAX = 30_000;
    private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY, null);

    private final ProtocolContext context;
    private final StateAccess<RegistryRequest> registry;
    private final WaitingCallMetrics waitingCallMetrics = new WaitingCallMetrics();

    public DatacentersService(ProtocolContext context) {
        this.context = context;
        this.registry = context.access(RegistryModule.MACHINE);
        context.waitingCalls().register("datacenter", waitingCallMetrics);
    }

    @Override
    public void list(ListDatacentersRequest request, StreamObserver<ListDatacentersResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        UnaryResponses.respond(call, () -> context.cacheFirstReads().read(caller, this::datacenters));
    }

    private ListDatacentersResponse datacenters() {
        StoreView store = context.member().store();
        var response = ListDatacentersResponse.newBuilder()
                .setLocal(Datacenters.of(context).local());
        new DatacentersView(store)
                .all().stream()
                        .map(Registered::value)
                        .sorted(Comparator.comparing((Datacenter each) -> !each.hasCopy())
                                .thenComparingLong(Datacenter::roundTripMicros))
                        .forEach(each -> response.addOthers(message(each, store)));
        return response.build();
    }

    private io.althing.api.v1.Datacenter message(Datacenter datacenter, StoreView store) {
        var totals = RegistryLocation.copyOf(datacenter.name()).view(store).totals();
        return io.althing.api.v1.Datacenter.newBuilder()
                .setName(datacenter.name())
                .setHasCopy(datacenter.hasCopy())
                .setAgeMillis(
                        datacenter.hasCopy()
                                ? datacenter.ageMillis(
                                        context.member().clusterClock().millis())
                                : 0)
                .setRoundTripMicros(datacenter.roundTripMicros())
                .setServices(totals.services())
                .setInstances(totals.instances())
                .setProblem(datacenter.problem())
                .build();
    }

    @Override
    public void readRegistry(ReadRegistryRequest request, StreamObserver<ReadRegistryResponse> call) {
        Caller caller = AuthenticationInterceptor.currentCaller();
        WaitingCall<ReadRegistryResponse> waiting = context.waitingCalls().movable(call, waitingCallMetrics);
        var reading = new Reading(caller, waiting);
        Background.logFailure(registry.read(caller, ReadPermission.ANY_USER, keys -> reading.first(keys, request))
                .whenComplete((first, failure) -> {
                    if (failure == null && !first.getIsList()) {
                        reading.await(first, request.getWaitMillis());
                    } else {
                        reading.respond(first, failure);
                    }
                }));
    }

    /// Serves one `ReadRegistry` call on behalf of its caller.
    private final class Reading {
        private final Caller caller;
        private final WaitingCall<ReadRegistryResponse> call;

        Reading(Caller caller, WaitingCall<ReadRegistryResponse> call) {
            this.caller = caller;
            this.call = call;
        }

        /// Returns a page of the complete list if the caller needs the list. Otherwise returns a
        /// response without changes, which is sent if nothing changes while the call waits.
        ReadRegistryResponse first(KeyspaceView keys, ReadRegistryRequest request) {
            var auth = context.member().store().auth();
            long known = request.getKnownRevision();
            ReadRegistryResponse unchanged = marked(keys, compareHistory(keys, request))
                    .setCluster(context.member().status().clusterId())
                    .setDatacenter(Datacenters.of(context).local())
                    // This revision of the permissions is taken before the registry is read. So if the permissions
                    // change meanwhile, the next call gets a new list.
                    .setPermissions(auth.isEnabled() ? auth.revision() : 0)
                    .setRevision(known)
                    .setOperations(encode(List.of()))
                    .build();
            boolean isListDue = request.hasAfter()
                    || known <= 0
                    || unchanged.getLacksKnownMark()
                    || request.getKnownCluster() != unchanged.getCluster()
                    // After a change of permissions, entries that the caller may no longer read must leave its
                    // copy.
                    || request.hasKnownPermissions() && request.getKnownPermissions() != unchanged.getPermissions()
                    // A cluster that was restored from a backup may be behind the caller's revision.
                    || known > keys.revision();
            InstanceId after = request.hasAfter() ? InstanceMessages.id(request.getAfter()) : null;
            return isListDue ? page(keys, unchanged, after) : unchanged;
        }

        void await(ReadRegistryResponse unchanged, long waitMillis) {
            long beginNanos = System.nanoTime();
            UnaryOperator<ReadRegistryResponse> timed = response -> response.toBuilder()
                    .setWaitedMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beginNanos))
                    .build();
            boolean isInTeam = registry.teams().ofCaller(caller) != null;
            var withoutNews = new AtomicReference<>(unchanged);
            // Read linearizably again: a member that is cut off must not confirm an old state as current.
            call.setTimeout(
                    Math.clamp(waitMillis, 1, WAIT_MILLIS_MAX),
                    () -> Background.logFailure(registry.read(
                                    caller,
                                    ReadPermission.ANY_USER,
                                    _ -> timed.apply(Objects.requireNonNull(withoutNews.get())))
                            .whenComplete(this::respond)));
            var listener = new ChangeFeed.Listener() {
                @Override
                public void changed(List<KeyEvent> events) {
                    ReadRegistryResponse next = registry.readNow(keys -> changes(keys, unchanged, events));
                    if (isInTeam && !next.getIsList() && next.getOperations().equals(unchanged.getOperations())) {
                        // An early response without operations would tell a team when others change their services.
                        withoutNews.set(next);
                    } else {
                        call.onNext(timed.apply(next));
                    }
                }

                @Override
                public long restart() {
                    ReadRegistryResponse page = registry.readNow(keys -> page(keys, unchanged, null));
                    call.onNext(timed.apply(page));
                    return page.getRevision();
                }
            };
            long from = unchanged.getRevision() + 1;
            call.hold(() ->
                    registry.follow(caller, ReadPermission.ANY_USER, ALL_KEYS, from, listener, call::onError)::close);
        }

        void respond(ReadRegistryResponse response, @Nullable Throwable failure) {
            if (failure == null) {
                call.onNext(response);
            } else {
                call.onError(RequestErrors.of(failure));
            }
        }

        private boolean mayRead(Bytes name) {
            return registry.mayRead(caller, ReadPermission.of(name));
        }

        private ReadRegistryResponse page(
                KeyspaceView keys, ReadRegistryResponse unchanged, @Nullable InstanceId after) {
            var page = RegistryExport.list(new RegistryView(keys), this::mayRead, after);
            var response = marked(keys, unchanged.toBuilder())
                    .setIsList(true)
                    .setRevision(keys.revision())
                    .setOperations(encode(page.operations()));
            InstanceId next = page.next();
            return (next == null ? response : response.setNext(InstanceMessages.message(next))).build();
        }

        private ReadRegistryResponse changes(KeyspaceView keys, ReadRegistryResponse unchanged, List<KeyEvent> events) {
            List<Changed> changed = events.stream()
                    .map(event -> RegistryView.changed(event.pair().key()))
                    .filter(Objects::nonNull)
                    .distinct()
                    .toList();
            List<RegistryOperation> operations = RegistryExport.changes(new RegistryView(keys), this::mayRead, changed);
            return operations == null
                    ? page(keys, unchanged, null)
                    : marked(keys, unchanged.toBuilder())
                            .setRevision(events.getLast().pair().modRevision())
                            .setOperations(encode(operations))
                            .build();
        }
    }

    /// Begins a response that says whether this cluster continues the caller's copy.
    private ReadRegistryResponse.Builder compareHistory(KeyspaceView keys, ReadRegistryRequest request) {
        SiteState site = context.member().store().sites().own();
        RegistryMark known = request.getKnownMark();
        boolean hasAll = request.hasKnownMark()
                ? new HistoryMark(known.getEpochMillis(), known.getRevision()).isIn(keys)
                : site.lostWrites().revision() == 0;
        return ReadRegistryResponse.newBuilder()
                .setLacksKnownMark(request.hasKnownMark() && !hasAll)
                .setPredecessor(hasAll ? site.predecessor() : 0);
    }

    private static ReadRegistryResponse.Builder marked(KeyspaceView keys, ReadRegistryResponse.Builder response) {
        if (HistoryMark.latest(keys) instanceof HistoryMark(long epochMillis, long revision)) {
            response.getMarkBuilder().setEpochMillis(epochMillis).setRevision(revision);
        }
        return response;
    }

    private static ByteString encode(List<RegistryOperation> operations) {
        return UnsafeByteOperations.unsafeWrap(RegistryExport.encode(operations).array());
    }
}
