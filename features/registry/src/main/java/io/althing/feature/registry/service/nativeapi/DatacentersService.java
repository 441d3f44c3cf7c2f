package io.althing.feature.registry.service.nativeapi;

import com.google.protobuf.UnsafeByteOperations;
import io.althing.api.v1.DatacentersGrpc;
import io.althing.api.v1.ListDatacentersRequest;
import io.althing.api.v1.ListDatacentersResponse;
import io.althing.api.v1.ReadRegistryRequest;
import io.althing.api.v1.ReadRegistryResponse;
import io.althing.feature.registry.state.Registered;
import io.althing.feature.registry.state.RegistryModule;
import io.althing.feature.registry.state.RegistryOperation;
import io.althing.feature.registry.state.RegistryView;
import io.althing.feature.registry.state.RegistryView.Changed;
import io.althing.feature.registry.state.datacenter.Datacenter;
import io.althing.feature.registry.state.datacenter.DatacentersView;
import io.althing.feature.registry.state.datacenter.RegistryExport;
import io.althing.feature.registry.state.datacenter.RegistryLocation;
import io.althing.feature.registry.state.model.InstanceId;
import io.althing.node.Outcome;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.Datacenters;
import io.althing.platform.ProtocolContext;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.grpc.GrpcErrors;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.KeyEvent;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.grpc.stub.StreamObserver;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;

/// althing.v1.Datacenters.
public final class DatacentersService extends DatacentersGrpc.DatacentersImplBase {
    private static final long WAIT_MILLIS_MAX = 30_000;
    private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY, null);
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ProtocolContext context;
    private final WaitingCallMetrics waitingCallMetrics = new WaitingCallMetrics();

    public DatacentersService(ProtocolContext context) {
        this.context = context;
        context.waitingCalls().register("datacenter", waitingCallMetrics);
    }

    @Override
    public void list(ListDatacentersRequest request, StreamObserver<ListDatacentersResponse> call) {
        StoreView store = context.member().store();
        var response = ListDatacentersResponse.newBuilder()
                .setLocal(Datacenters.of(context).local());
        new DatacentersView(store)
                .all().stream()
                        .map(Registered::value)
                        .sorted(Comparator.comparing((Datacenter each) -> !each.hasCopy())
                                .thenComparing(Datacenter::roundTripMicros))
                        .forEach(each -> response.addOthers(message(each, store)));
        UnaryResponses.complete(call, response.build());
    }

    private static io.althing.api.v1.Datacenter message(Datacenter datacenter, StoreView store) {
        var totals = RegistryLocation.copyOf(datacenter.name()).view(store).totals();
        return io.althing.api.v1.Datacenter.newBuilder()
                .setName(datacenter.name())
                .setHasCopy(datacenter.hasCopy())
                .setAgeMillis(datacenter.hasCopy() ? datacenter.ageMillis(System.currentTimeMillis()) : 0)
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
        UnaryResponses.whenLinearizable(context.member(), waiting, store -> {
            GrpcErrors.throwIfFailed(store.authorizer().checkAuthenticated(caller));
            var reading = new Reading(
                    store,
                    caller,
                    context.member().status().clusterId(),
                    Datacenters.of(context).local(),
                    store.auth().isEnabled() ? store.auth().revision() : 0);
            if (reading.isListDue(request)) {
                try {
                    context.backgroundExecutor()
                            .execute(
                                    () -> UnaryResponses.checked(waiting, () -> waiting.onNext(reading.page(request))));
                } catch (RejectedExecutionException _) {
                    throw GrpcErrors.of(Outcome.Reason.OVERLOADED);
                }
            } else {
                await(reading, request, waiting);
            }
        });
    }

    private void await(Reading reading, ReadRegistryRequest request, WaitingCall<ReadRegistryResponse> waiting) {
        long beginNanos = System.nanoTime();
        // Linearizable again: a member that has lost its cluster must not confirm an old state.
        waiting.setTimeout(
                Math.clamp(request.getWaitMillis(), 1, WAIT_MILLIS_MAX),
                () -> UnaryResponses.whenLinearizable(
                        context.member(),
                        waiting,
                        _ -> waiting.onNext(reading.response(request.getKnownRevision(), List.of())
                                .setWaitedMillis(waitedMillis(beginNanos))
                                .build())));
        waiting.follow(
                reading.store.watches(RegistryModule.NUMBER),
                ALL_KEYS,
                request.getKnownRevision() + 1,
                result -> waiting.onNext(reading.changes(result).toBuilder()
                        .setWaitedMillis(waitedMillis(beginNanos))
                        .build()));
    }

    private static long waitedMillis(long beginNanos) {
        return (System.nanoTime() - beginNanos) / NANOS_PER_MILLI;
    }

    /// Reads on behalf of one caller.
    ///
    /// @param permissions from before it reads: after a change meanwhile, the next request begins a
    ///     list
    private record Reading(StoreView store, Caller caller, long cluster, String datacenter, long permissions) {
        boolean isListDue(ReadRegistryRequest request) {
            long known = request.getKnownRevision();
            // A cluster that was restored from a backup may not have reached the revision again.
            return request.hasAfter()
                    || known <= 0
                    || request.getKnownCluster() != cluster
                    // What the caller may not read any more has to leave its copy.
                    || request.hasKnownPermissions() && request.getKnownPermissions() != permissions
                    || known > store.keys(RegistryModule.NUMBER).revision();
        }

        private Predicate<Bytes> mayRead() {
            var authorizer = store.authorizer();
            return name -> authorizer.checkRead(caller, KeyRange.single(name)) == null;
        }

        ReadRegistryResponse page(ReadRegistryRequest request) {
            var keys = store.keys(RegistryModule.NUMBER);
            InstanceId after = request.hasAfter() ? InstanceMessages.id(request.getAfter()) : null;
            var page = RegistryExport.list(new RegistryView(keys), mayRead(), after);
            var response = response(keys.revision(), page.operations()).setIsList(true);
            InstanceId next = page.next();
            if (next != null) {
                response.setNext(InstanceMessages.message(next));
            }
            return response.build();
        }

        ReadRegistryResponse changes(PollResult result) {
            if (result instanceof PollResult.Events events) {
                Set<Changed> changed = new LinkedHashSet<>();
                for (KeyEvent event : events.keyEvents()) {
                    Changed each = RegistryView.changed(event.pair().key());
                    if (each != null) {
                        changed.add(each);
                    }
                }
                var view = new RegistryView(store.keys(RegistryModule.NUMBER));
                List<RegistryOperation> operations = RegistryExport.changes(view, mayRead(), changed);
                if (operations != null) {
                    long revision = events.keyEvents().getLast().pair().modRevision();
                    return response(revision, operations).build();
                }
            }
            return page(ReadRegistryRequest.getDefaultInstance());
        }

        ReadRegistryResponse.Builder response(long revision, List<RegistryOperation> operations) {
            Bytes encoded = RegistryExport.encode(operations);
            return ReadRegistryResponse.newBuilder()
                    .setCluster(cluster)
                    .setDatacenter(datacenter)
                    .setPermissions(permissions)
                    .setRevision(revision)
                    .setOperations(UnsafeByteOperations.unsafeWrap(encoded.array()));
        }
    }
}
