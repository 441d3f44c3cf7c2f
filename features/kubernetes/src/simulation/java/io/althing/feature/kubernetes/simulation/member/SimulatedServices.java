package io.althing.feature.kubernetes.simulation.member;

import io.althing.feature.kubernetes.StandardRules;
import io.althing.feature.kubernetes.api.ObjectApi;
import io.althing.feature.kubernetes.api.ObjectApis;
import io.althing.feature.kubernetes.controller.ReconcilerMetrics;
import io.althing.feature.kubernetes.object.UserInfo;
import io.althing.feature.kubernetes.service.ObjectService;
import io.althing.feature.kubernetes.service.storage.MemberObjects;
import io.althing.feature.kubernetes.service.storage.ObjectCodec;
import io.althing.feature.kubernetes.service.storage.SecretCipher;
import io.althing.feature.kubernetes.service.storage.StoreLink;
import io.althing.feature.kubernetes.state.ObjectOperation;
import io.althing.feature.kubernetes.state.ObjectState;
import io.althing.feature.kubernetes.webhook.IgnoredFailures;
import io.althing.feature.kubernetes.webhook.WebhookTransport;
import io.althing.node.Outcome;
import io.althing.platform.controller.ControllerContext;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.ModuleRequests;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.StoreView;
import io.althing.store.command.ModuleResponse;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPools;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Creates the Kubernetes API for each incarnation of a simulated member, for its controllers and
/// for simulated clients.
public final class SimulatedServices implements SimMember.Provider {
    private static final UserInfo CLIENT = new UserInfo(ControllerContext.MEMBER, "client", List.of("system:masters"));

    private record Started(int incarnation, ObjectService service) {}

    private final SimScheduler scheduler;
    private final Map<Long, Started> started = new TreeMap<>();

    public SimulatedServices(SimScheduler scheduler) {
        this.scheduler = scheduler;
    }

    @Override
    public <T> @Nullable T provide(Class<T> type, SimMember member) {
        if (type == ObjectApis.class) {
            return type.cast(of(member));
        }
        return type == ReconcilerMetrics.class ? type.cast(new ReconcilerMetrics()) : null;
    }

    /// Returns the API of a member that is up. Its futures may never complete.
    public ObjectApi client(SimMember member) {
        return of(member).forUser(CLIENT);
    }

    public ObjectApis of(SimMember member) {
        return started.compute(
                        member.id.value(),
                        (_, known) ->
                                known != null && known.incarnation == member.incarnation() ? known : start(member))
                .service;
    }

    private Started start(SimMember member) {
        RandomGenerator random = scheduler.randomness().of("kubernetes-" + member.incarnation(), member.id.value());
        var codec = new ObjectCodec(new SecretCipher(null, random));
        var objects = new MemberObjects(
                member.member(),
                () -> codec,
                local -> StandardRules.of(member.member(), local, WebhookTransport.NONE, new IgnoredFailures()));
        var link = new SimulatedLink(scheduler, member, member.incarnation(), random);
        return new Started(
                member.incarnation(),
                new ObjectService(objects, _ -> link, new MemoryPools().get(HeapShare.KUBERNETES_OBJECTS)));
    }

    /// Runs the requests of clients in one incarnation of a member, and drops them once that
    /// incarnation has ended.
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    private record SimulatedLink(SimScheduler scheduler, SimMember member, int incarnation, RandomGenerator random)
            implements StoreLink {
        @Override
        public void execute(Runnable task) {
            scheduler.after(0, () -> {
                if (member.isUp() && member.incarnation() == incarnation) {
                    member.attempt(task);
                }
            });
        }

        @Override
        public <T> CompletableFuture<T> begin(String namespace, Supplier<CompletableFuture<T>> request) {
            return CompletableFuture.supplyAsync(request, this).thenCompose(result -> result);
        }

        @Override
        public CompletableFuture<?> catchUp() {
            var result = new CompletableFuture<Boolean>();
            execute(() -> member.member().awaitLinearizable(outcome -> {
                if (outcome instanceof Outcome.Unavailable<StoreView> unavailable) {
                    result.completeExceptionally(RequestErrors.of(unavailable));
                } else {
                    result.complete(true);
                }
            }));
            return await(result);
        }

        @Override
        public CompletableFuture<ModuleResponse> write(ObjectOperation operation) {
            return await(ModuleRequests.send(
                    member.member(), ObjectState.MACHINE.command(ControllerContext.MEMBER, operation)));
        }

        @Override
        public long term() {
            return 0;
        }

        @Override
        public boolean isClient() {
            return true;
        }
    }
}
