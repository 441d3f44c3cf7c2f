package io.althing.platform;

import io.althing.node.Member;
import io.althing.platform.activity.ActivityInterceptor;
import io.althing.platform.activity.HotKeys;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.activity.SlowRequests;
import io.althing.platform.authentication.AccessInterceptor;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.authentication.HmacTokenProvider;
import io.althing.platform.authentication.JwtTokenProvider;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.platform.authentication.TokenProvider;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.MemberControllers;
import io.althing.platform.grpc.CatchUpInterceptor;
import io.althing.platform.grpc.ErrorInterceptor;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.grpc.LeaderLossMonitor;
import io.althing.platform.grpc.LeaderRequiredInterceptor;
import io.althing.platform.grpc.LearnerInterceptor;
import io.althing.platform.grpc.ResponseBudget;
import io.althing.platform.grpc.WriteSourceInterceptor;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.read.Revocations;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.StateReaders;
import io.althing.platform.state.TypedStateMachine;
import io.althing.platform.usage.UserMeters;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.platform.waiting.WatchSubscription;
import io.althing.store.data.KeyRange;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.althing.store.watch.WatchHub;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/// What a member gives to all of its features and protocols: reads, writes, watches and leases
/// ([#member]), callers ([#authentication]), memory for responses, threads and timers, and calls
/// that wait. Any thread. Protocols are closed before it.
public final class ProtocolContext implements AutoCloseable {
    private static final int WATCH_THREADS = 2;
    private static final int BACKGROUND_TASKS_MAX = 16;

    private final Member member;
    private final ProtocolOptions options;
    private final ExecutorService watchExecutor;
    private final ExecutorService backgroundExecutor;
    private final ScheduledThreadPoolExecutor timers;
    private final WaitingCalls waitingCalls;
    private final LeaderLossMonitor leaderLossMonitor;
    private final TokenProvider tokenProvider;
    private final PasswordHasher passwordHasher;
    private final Map<String, ClientAuthentication> authentications = new ConcurrentSkipListMap<>();
    private final ResponseBudget responseBudget;
    private final SlowRequests slowRequests;
    private final UserMeters userMeters;
    private final HotKeys hotKeys = new HotKeys(System.nanoTime());
    private final RevisionTimes revisionTimes = new RevisionTimes();
    private final CompletableFuture<Void> modulesReady;
    private final ExecutorService blockingExecutor = Executors.newVirtualThreadPerTaskExecutor();
    private final StateReaders stateReaders;
    private final MemberControllers controllers;
    private final Map<Class<?>, Object> shared = new HashMap<>();

    public ProtocolContext(Member member, ProtocolOptions options) {
        this.member = member;
        this.options = options;
        this.responseBudget =
                new ResponseBudget(options.allResponsesBytes(), options.oneResponseBytes(), member.metrics());
        this.slowRequests = new SlowRequests(options.slowAfter().toNanos());
        this.watchExecutor = Executors.newFixedThreadPool(WATCH_THREADS, threads("watch"));
        this.tokenProvider = options.jwt() == null
                ? new HmacTokenProvider(member.majorityClock(), options.tokenLife())
                : new JwtTokenProvider(member.majorityClock(), options.jwt());
        this.passwordHasher = new PasswordHasher(options.bcryptCost(), threads("passwords"));

        this.backgroundExecutor = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(BACKGROUND_TASKS_MAX), threads("maintenance"));
        this.timers = new ScheduledThreadPoolExecutor(1, threads("protocol-timers"));
        // The timer of a stream that has ended must not hold on to it until it is due.
        timers.setRemoveOnCancelPolicy(true);
        this.waitingCalls = new WaitingCalls(CallbackExecutor.inlineOrOn(watchExecutor), timers);
        this.leaderLossMonitor = LeaderLossMonitor.start(member, timers);
        leaderLossMonitor.addListener(waitingCalls::failMovable);
        Background.scheduleAtFixedRate(
                timers,
                () -> revisionTimes.record(member.store().revision(), System.currentTimeMillis()),
                0,
                1,
                TimeUnit.SECONDS);
        this.userMeters = new UserMeters(
                () -> member.store().auth(), account -> member.store().account(account), System::nanoTime);
        long sampleMillis = UserMeters.SAMPLE_PERIOD.toMillis();
        Background.scheduleWithFixedDelay(
                timers, userMeters::sample, sampleMillis, sampleMillis, TimeUnit.MILLISECONDS);
        this.stateReaders = new StateReaders(member, userMeters, threads("state-reads"), watchExecutor, timers);
        this.controllers = new MemberControllers(member, blockingExecutor, timers, this::provided);
        this.modulesReady = ModuleReadiness.await(member, timers);
    }

    /// Returns a new queue for costly work of requests, in which users take turns. Its threads end when idle.
    ///
    /// @param waitingMax further requests fail with `RESOURCE_EXHAUSTED`
    public ReadQueue newRequestQueue(String use, int threadCount, int waitingMax) {
        return ReadQueue.withThreads(threadCount, threads(use), waitingMax);
    }

    /// Returns a factory of daemon threads that are named after their use and this member.
    public ThreadFactory threads(String use) {
        return Thread.ofPlatform()
                .name(use + "-" + member.status().name() + "-", 0)
                .daemon(true)
                .factory();
    }

    /// The member: reads, linearizable or of its own state, writes, watches, leases.
    public Member member() {
        return member;
    }

    /// Returns the way to write, read and follow the state of a feature. Costs nothing.
    public <O> StateAccess<O> access(TypedStateMachine<O> stateMachine) {
        return new StateAccess<>(stateMachine, stateReaders);
    }

    /// Returns what runs the controllers of this member. They get their settings and their I/O from
    /// [#provide].
    public MemberControllers controllers() {
        return controllers;
    }

    public ProtocolOptions options() {
        return options;
    }

    /// Calls back with the changes of a range until the result is closed. Callbacks must not block.
    ///
    /// @param hub the watches of clients' keys or of a state machine module: see [Member#store]
    /// @param from the first revision of interest
    public WatchSubscription watch(WatchHub hub, KeyRange range, long from, Consumer<PollResult> each) {
        return new WatchSubscription(hub, waitingCalls.callbackExecutor(), range, from, true, each);
    }

    /// Returns what all protocols of this member share, such as a connection to something else. The first
    /// call creates it; it is closed with this context if it is [AutoCloseable].
    public <T> T shared(Class<T> type, Function<ProtocolContext, T> create) {
        synchronized (shared) {
            var found = shared.get(type);
            if (found == null) {
                found = create.apply(this);
                shared.put(type, found);
            }
            return type.cast(found);
        }
    }

    /// Returns what [#shared] would return, if it was created or provided already.
    public <T> Optional<T> find(Class<T> type) {
        synchronized (shared) {
            return Optional.ofNullable(type.cast(shared.get(type)));
        }
    }

    /// Sets what [#shared] returns, such as something that depends on the settings of one module. For
    /// features, which start before the protocols that can be turned off.
    ///
    /// @throws IllegalStateException if a protocol has used it before
    public <T> void provide(Class<T> type, T value) {
        synchronized (shared) {
            if (shared.putIfAbsent(type, value) != null) {
                throw new IllegalStateException(type.getName() + " was used before it was provided");
            }
        }
    }

    private Object provided(Class<?> type) {
        return shared(type, _ -> {
            throw new IllegalStateException("a controller needs " + type.getName() + ", which no feature provides");
        });
    }

    /// Runs callbacks of watches; they never block.
    public ExecutorService watchExecutor() {
        return watchExecutor;
    }

    /// Runs long tasks one after another, such as hashing the store. Rejects a task when too many
    /// wait.
    public ExecutorService backgroundExecutor() {
        return backgroundExecutor;
    }

    /// Runs each task on a virtual thread of its own, so it may block. The caller limits how many there are.
    public ExecutorService blockingExecutor() {
        return blockingExecutor;
    }

    /// Returns the threads of connections to targets that clients name.
    public OutboundThreads outboundThreads() {
        return shared(OutboundThreads.class, _ -> new OutboundThreads());
    }

    /// Runs short tasks later; they never block.
    public ScheduledExecutorService timers() {
        return timers;
    }

    /// Calls that wait for a change. Before a stop they end with an error that refers the client to
    /// another member.
    public WaitingCalls waitingCalls() {
        return waitingCalls;
    }

    /// Finds the callers of protocols without gRPC; for gRPC services [#intercept] does.
    ///
    /// @param protocol the name by which operators admit its clients without a login
    public ClientAuthentication authentication(String protocol) {
        return authentications.computeIfAbsent(
                protocol, _ -> new ClientAuthentication(protocol, member, tokenProvider, passwordHasher));
    }

    /// Writes which protocols admit clients without a login.
    public void writeAnonymousAccess(PrometheusText out) {
        out.gauge("althing_anonymous_access", "What clients without a login get while authentication is on.");
        authentications.forEach((name, each) -> out.sample(1, "protocol", name, "access", each.anonymousAccess()));
    }

    /// Ends what outlasts its request when its caller loses a permission.
    public Revocations revocations() {
        return stateReaders.revocations();
    }

    public TokenProvider tokenProvider() {
        return tokenProvider;
    }

    public PasswordHasher passwordHasher() {
        return passwordHasher;
    }

    /// Memory for responses. Reserve it before a response is built, release it once it is sent.
    public ResponseBudget responseBudget() {
        return responseBudget;
    }

    /// What each user uses at this member, and its limits.
    public UserMeters userMeters() {
        return userMeters;
    }

    public SlowRequests slowRequests() {
        return slowRequests;
    }

    public RevisionTimes revisionTimes() {
        return revisionTimes;
    }

    public HotKeys hotKeys() {
        return hotKeys;
    }

    /// Completes when the cluster accepts requests to state machine modules, which a new one does after
    /// two or three seconds, or after 10 s. Protocols need not wait for it: the server accepts connections
    /// to their ports then, and [#intercept] delays gRPC calls.
    public CompletableFuture<Void> modulesReady() {
        return modulesReady;
    }

    /// Returns the services behind the interceptors that every gRPC call passes: catch-up, leader,
    /// learner, authentication, activity, declared access, in this order.
    public List<ServerServiceDefinition> intercept(
            String protocol, List<ServerServiceDefinition> services, GrpcMethodPolicy policy) {
        var activity = new ActivityInterceptor(policy, slowRequests, hotKeys, InstantSource.system());
        var access = new AccessInterceptor(policy, member, revocations());
        var authentication =
                new AuthenticationInterceptor(policy, member, authentication(protocol), member.majorityClock());
        var learner = new LearnerInterceptor(policy, member);
        var leaderRequired = new LeaderRequiredInterceptor(leaderLossMonitor);
        var catchUp = new CatchUpInterceptor(policy, member, modulesReady);
        return services.stream()
                .map(service -> ServerInterceptors.intercept(
                        service,
                        new ErrorInterceptor(),
                        new WriteSourceInterceptor(),
                        access,
                        activity,
                        authentication,
                        learner,
                        leaderRequired,
                        catchUp))
                .toList();
    }

    /// Ends waiting calls, before the server that serves them is stopped: they keep their places
    /// in queues, which a broken call may lose.
    public void drain() {
        waitingCalls.drain();
        stateReaders.drain();
    }

    @Override
    public void close() {
        controllers.close();
        synchronized (shared) {
            shared.values().forEach(ProtocolContext::close);
        }
        timers.shutdownNow();
        stateReaders.close();
        passwordHasher.close();
        watchExecutor.shutdown();
        backgroundExecutor.shutdownNow();
        blockingExecutor.shutdownNow();
    }

    private static void close(Object each) {
        if (each instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException("cannot close " + each, e);
            }
        }
    }
}
