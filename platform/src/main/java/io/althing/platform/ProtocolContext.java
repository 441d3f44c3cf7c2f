package io.althing.platform;

import io.althing.node.Member;
import io.althing.platform.activity.ActivityRecord;
import io.althing.platform.activity.RevisionTimes;
import io.althing.platform.authentication.AccessInterceptor;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.authentication.ClientAuthentication;
import io.althing.platform.authentication.DiagnosisLogins;
import io.althing.platform.authentication.HmacTokenProvider;
import io.althing.platform.authentication.IdTokens;
import io.althing.platform.authentication.JwtTokenProvider;
import io.althing.platform.authentication.PasswordHasher;
import io.althing.platform.authentication.TokenExpiry;
import io.althing.platform.authentication.TokenProvider;
import io.althing.platform.authentication.UncheckedPasswords;
import io.althing.platform.concurrent.Background;
import io.althing.platform.controller.MemberControllers;
import io.althing.platform.grpc.AvoidHintInterceptor;
import io.althing.platform.grpc.CatchUpInterceptor;
import io.althing.platform.grpc.DescribingInterceptor;
import io.althing.platform.grpc.DiagnosisBypass;
import io.althing.platform.grpc.ErrorInterceptor;
import io.althing.platform.grpc.GrpcMethodPolicy;
import io.althing.platform.grpc.LeaderLossMonitor;
import io.althing.platform.grpc.LeaderRequiredInterceptor;
import io.althing.platform.grpc.LearnerInterceptor;
import io.althing.platform.grpc.RetirementInterceptor;
import io.althing.platform.grpc.WriteSourceInterceptor;
import io.althing.platform.metrics.CertificateMetrics;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.ArrivalOrder;
import io.althing.platform.read.CacheFirstReads;
import io.althing.platform.read.ReadQueue;
import io.althing.platform.read.Revocations;
import io.althing.platform.read.StateAccess;
import io.althing.platform.read.StateReaders;
import io.althing.platform.scope.ScopedThreads;
import io.althing.platform.state.TypedStateMachine;
import io.althing.platform.usage.LoginAudit;
import io.althing.platform.usage.RefusalAudit;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.platform.usage.UserMeters;
import io.althing.platform.waiting.CallbackExecutor;
import io.althing.platform.waiting.ClientGate;
import io.althing.platform.waiting.WaitingCalls;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryPool;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The services that a member provides to all of its features and protocols. The most important
/// ones are:
///
/// - [#access] reads and changes the state of a feature.
/// - [#member] reads, writes and watches ordinary keys, and manages leases.
/// - [#authentication] and [#intercept] identify callers.
/// - [#responseMemory] and [Member#memory] return the pools from which work leases memory.
/// - [#timers] and the executors provide threads.
///
/// Thread-safe. The server closes the context after all protocols.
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
    private final DiagnosisLogins diagnosisLogins;
    private final PasswordHasher passwordHasher;
    private final Map<String, ClientAuthentication> authentications;
    private final ActivityRecord activity;
    private final UserMeters userMeters;
    private final LoginAudit loginAudit;
    private final UncheckedPasswords uncheckedPasswords;
    private final RevisionTimes revisionTimes;
    private final CompletableFuture<Void> modulesReady;
    private final ClientGate clientGate;
    private final ExecutorService blockingExecutor;
    private final StateReaders stateReaders;
    private final CacheFirstReads cacheFirstReads;
    private final ArrivalOrder arrivalOrder;
    private final MemberControllers controllers;
    private final SharedObjects shared;

    public ProtocolContext(Member member, ProtocolOptions options) {
        this.member = member;
        this.options = options;
        this.authentications = new ConcurrentSkipListMap<>();
        this.revisionTimes = new RevisionTimes();
        this.blockingExecutor = ScopedThreads.virtual("blocking task");
        this.shared = new SharedObjects();
        responseMemory().limit(options.allResponsesBytes(), options.oneResponseBytes());
        options.warnIfLimited(responseMemory().bytesMax());
        chargeStore(member);
        this.activity = newActivityRecord(member, options);
        this.watchExecutor = ScopedThreads.fixed("watch", WATCH_THREADS, new LinkedBlockingQueue<>(), threads("watch"));
        this.tokenProvider = options.jwt() == null
                ? new HmacTokenProvider(member::tokenTime, options.tokenLife())
                : new JwtTokenProvider(member::tokenTime, options.jwt());
        this.passwordHasher = new PasswordHasher(options.bcryptCost(), threads("passwords"));

        this.backgroundExecutor = ScopedThreads.fixed(
                "maintenance", 1, new ArrayBlockingQueue<>(BACKGROUND_TASKS_MAX), threads("maintenance"));
        this.timers = ScopedThreads.timers("timer", threads("protocol-timers"));
        // Remove cancelled timers at once. Otherwise they would keep ended streams in memory until they are due.
        timers.setRemoveOnCancelPolicy(true);
        this.waitingCalls = new WaitingCalls(CallbackExecutor.inlineOrOn(watchExecutor), timers);
        this.leaderLossMonitor = LeaderLossMonitor.start(member, timers);
        leaderLossMonitor.addListener(waitingCalls::failMovable);
        this.diagnosisLogins =
                new DiagnosisLogins(leaderLossMonitor::isLeaderLost, member::tokenTime, options.tokenLife());
        Background.scheduleAtFixedRate(
                timers,
                () -> revisionTimes.record(member.store().revision(), System.currentTimeMillis()),
                0,
                1,
                TimeUnit.SECONDS);
        Background.scheduleWithFixedDelay(timers, new TokenExpiry(member), 1, 1, TimeUnit.SECONDS);
        this.userMeters = new UserMeters(
                () -> member.store().auth(),
                account -> member.store().account(account),
                member.metrics().refusedPutsByUser,
                System::nanoTime);
        userMeters.reportTo(activity);
        Background.scheduleWithFixedDelay(timers, activity::updateShares, 1, 1, TimeUnit.SECONDS);
        userMeters.auditWith(RefusalAudit.of(member));
        this.loginAudit = new LoginAudit(() -> member.store().auth(), System::nanoTime, RefusalAudit.writerOf(member));
        long sampleMillis = UserMeters.SAMPLE_PERIOD.toMillis();
        Background.scheduleWithFixedDelay(
                timers, userMeters::sample, sampleMillis, sampleMillis, TimeUnit.MILLISECONDS);
        this.stateReaders = new StateReaders(member, userMeters, threads("state-reads"), watchExecutor, timers);
        this.cacheFirstReads = new CacheFirstReads(threads("cache-misses"), member.memory(HeapShare.WORK));
        this.arrivalOrder = new ArrivalOrder(cacheFirstReads);
        this.controllers = new MemberControllers(member, blockingExecutor, timers, this::provided);
        this.uncheckedPasswords = new UncheckedPasswords();
        this.clientGate = new ClientGate();
        this.modulesReady = ModuleReadiness.await(member, timers);
    }

    private ProtocolContext(ProtocolContext whole, String protocol) {
        this.member = whole.member.forProtocol(protocol);
        this.options = whole.options;
        this.watchExecutor = whole.watchExecutor;
        this.backgroundExecutor = whole.backgroundExecutor;
        this.timers = whole.timers;
        this.waitingCalls = whole.waitingCalls;
        this.leaderLossMonitor = whole.leaderLossMonitor;
        this.tokenProvider = whole.tokenProvider;
        this.diagnosisLogins = whole.diagnosisLogins;
        this.passwordHasher = whole.passwordHasher;
        this.authentications = whole.authentications;
        this.activity = whole.activity;
        this.userMeters = whole.userMeters;
        this.loginAudit = whole.loginAudit;
        this.uncheckedPasswords = whole.uncheckedPasswords;
        this.revisionTimes = whole.revisionTimes;
        this.clientGate = whole.clientGate;
        this.modulesReady = whole.modulesReady;
        this.blockingExecutor = whole.blockingExecutor;
        this.stateReaders = whole.stateReaders;
        this.cacheFirstReads = whole.cacheFirstReads;
        this.arrivalOrder = whole.arrivalOrder;
        this.controllers = whole.controllers;
        this.shared = whole.shared;
    }

    /// Returns a view of this context whose writes appear in the history under a protocol's name.
    public ProtocolContext forProtocol(String protocol) {
        return new ProtocolContext(this, protocol);
    }

    private static ActivityRecord newActivityRecord(Member member, ProtocolOptions options) {
        MemoryPool pool = member.memory(HeapShare.ACTIVITY);
        // A full record is normal. The rest of the pool is for the copies that the views need.
        var record = new ActivityRecord(
                () -> member.store().auth(),
                pool.bytesMax() / 8 * 5,
                options.slowAfter(),
                InstantSource.system(),
                System::nanoTime);
        pool.measure(record::bytes);
        return record;
    }

    /// Counts the memory of the store in the member's pools.
    private static void chargeStore(Member member) {
        member.memory(HeapShare.LEASES).measure(() -> member.store().memoryBytes());
        member.memory(HeapShare.STORE_CACHE)
                .measure(() -> member.store().cacheUsage().usedBytes());
        MemoryPool history = member.memory(HeapShare.WATCH_HISTORY);
        member.watches().leaseFrom(history);
        for (var module : member.store().usage().modules()) {
            member.store().watches(module.number()).leaseFrom(history);
        }
    }

    /// Creates a queue with its own threads for expensive request work. The queue serves users in
    /// turn, and its threads end when idle.
    ///
    /// @param use the prefix of the threads' names
    /// @param waitingMax the maximum number of waiting tasks; further requests fail with
    ///     `RESOURCE_EXHAUSTED`
    public ReadQueue newRequestQueue(String use, int threadCount, int waitingMax) {
        return ReadQueue.withThreads(use, threadCount, threads(use), waitingMax, member.memory(HeapShare.WORK));
    }

    /// Returns a factory of daemon threads. Their names consist of `use`, the member's name and a
    /// number.
    public ThreadFactory threads(String use) {
        return Thread.ofPlatform()
                .name(use + "-" + member.status().name() + "-", 0)
                .daemon(true)
                .factory();
    }

    /// Returns the member, which offers reads, writes, watches and leases.
    public Member member() {
        return member;
    }

    /// Returns an object that writes, reads and subscribes to the state of a feature. It is cheap
    /// to create, so callers need not keep it.
    public <O> StateAccess<O> access(TypedStateMachine<O> stateMachine) {
        return new StateAccess<>(stateMachine, member, stateReaders);
    }

    /// Returns the object with which event loops and timers read this member's local state.
    public CacheFirstReads cacheFirstReads() {
        return cacheFirstReads;
    }

    /// Returns the object that keeps the requests of a connection in order while one of them waits
    /// for the disk.
    public ArrivalOrder arrivalOrder() {
        return arrivalOrder;
    }

    /// Returns the runner of this member's controllers. Controllers get their settings and their
    /// I/O objects from [#provide].
    public MemberControllers controllers() {
        return controllers;
    }

    public ProtocolOptions options() {
        return options;
    }

    /// Returns the one instance of `type` that all features and protocols of this member share,
    /// such as a client of another system. The first call creates it with `create`. If it is
    /// [AutoCloseable], it is closed with this context.
    public <T> T shared(Class<T> type, Function<ProtocolContext, T> create) {
        return shared.get(type, () -> create.apply(this));
    }

    /// Returns the shared instance of `type` if [#shared] or [#provide] has already set one. Never
    /// creates an instance.
    public <T> Optional<T> find(Class<T> type) {
        return shared.find(type);
    }

    /// Sets the instance of `type` that [#shared] returns, for example one that depends on a
    /// feature's settings. This is meant for features, because they start before the optional
    /// protocols that use the instance.
    ///
    /// @throws IllegalStateException if an instance of `type` has already been created or provided
    public <T> void provide(Class<T> type, T value) {
        shared.provide(type, value);
    }

    private Object provided(Class<?> type) {
        return shared(type, _ -> {
            throw new IllegalStateException("a controller needs " + type.getName() + ", which no feature provides");
        });
    }

    /// Returns the executor for the callbacks of watches. Its tasks must not block.
    public ExecutorService watchExecutor() {
        return watchExecutor;
    }

    /// Returns a single-threaded executor for long tasks, such as hashing the store. It throws
    /// `RejectedExecutionException` if 16 tasks are already waiting.
    public ExecutorService backgroundExecutor() {
        return backgroundExecutor;
    }

    /// Returns an executor for tasks that block. It runs each task on a new virtual thread, so the
    /// caller must bound the number of tasks.
    public ExecutorService blockingExecutor() {
        return blockingExecutor;
    }

    /// Returns the list to which every part adds the certificates that it uses or trusts.
    public CertificateMetrics certificates() {
        return shared(CertificateMetrics.class, _ -> new CertificateMetrics());
    }

    /// Returns the threads for outbound connections to targets that clients specify.
    public OutboundThreads outboundThreads() {
        return shared(OutboundThreads.class, _ -> new OutboundThreads());
    }

    /// Returns the scheduler for delayed and periodic tasks. It has one thread, so its tasks must
    /// be short and must not block.
    public ScheduledExecutorService timers() {
        return timers;
    }

    /// Runs a task every minute that updates a memory pool from an estimate. This is not work for a
    /// controller, because it neither changes the state nor calls another system. The task must be
    /// short and must not block.
    public void measureMemoryRegularly(Runnable measure) {
        Background.scheduleWithFixedDelay(timers, measure, 1, 1, TimeUnit.MINUTES);
    }

    /// Returns the registry of calls that wait for a change. At shutdown, these calls fail with an
    /// error that tells the client to try another member.
    public WaitingCalls waitingCalls() {
        return waitingCalls;
    }

    /// Returns the object that identifies the callers of a protocol. gRPC services do not need it,
    /// because [#intercept] authenticates their calls.
    ///
    /// @param protocol the protocol's name, which operators use to allow its clients access without
    ///     a login
    public ClientAuthentication authentication(String protocol) {
        return authentications.computeIfAbsent(
                protocol,
                _ -> new ClientAuthentication(
                        protocol,
                        member,
                        tokenProvider,
                        diagnosisLogins,
                        passwordHasher,
                        loginAudit,
                        uncheckedPasswords,
                        () -> find(IdTokens.class)));
    }

    /// Writes the metric that shows which protocols admit clients without a login.
    public void writeAnonymousAccess(PrometheusText out) {
        out.gauge("althing_anonymous_access", "What clients without a login get while authentication is on.");
        authentications.forEach((name, each) -> out.sample(1, "protocol", name, "access", each.anonymousAccess()));
    }

    /// Returns the service that ends streams and other long-lived requests when their caller loses
    /// a permission.
    public Revocations revocations() {
        return stateReaders.revocations();
    }

    public TokenProvider tokenProvider() {
        return tokenProvider;
    }

    public DiagnosisLogins diagnosisLogins() {
        return diagnosisLogins;
    }

    public PasswordHasher passwordHasher() {
        return passwordHasher;
    }

    /// Returns the memory pool for responses. Reserve memory before you build a response, and
    /// release it once the response is sent.
    public MemoryPool responseMemory() {
        return member.memory(HeapShare.ANSWERS);
    }

    /// Returns the meters that track each user's usage at this member, and enforce the user's
    /// limits.
    public UserMeters userMeters() {
        return userMeters;
    }

    /// Returns this member's record of who uses what.
    public ActivityRecord activity() {
        return activity;
    }

    public RevisionTimes revisionTimes() {
        return revisionTimes;
    }

    /// Returns a future that completes when the cluster accepts requests to state machine modules,
    /// or after 10 s at the latest. A new cluster needs two or three seconds for that.
    ///
    /// Protocols need not wait for this future. The server accepts connections to their own ports
    /// only after it completes, and [#intercept] delays gRPC calls until then.
    public CompletableFuture<Void> modulesReady() {
        return modulesReady;
    }

    /// Returns the gate that keeps clients away until the member has finished its start. The server
    /// and [#intercept] check it, so only a protocol with gRPC services of its own needs it.
    public ClientGate clientGate() {
        return clientGate;
    }

    /// Wraps gRPC services in the interceptors that every call must pass. In this order, they:
    ///
    /// 1. delay the call until the member has caught up;
    /// 2. fail a call that requires a leader if there is none;
    /// 3. refuse the calls that a learner may not serve;
    /// 4. authenticate the caller;
    /// 5. report the names of the request, for the views of who uses what;
    /// 6. check the access that the method declares;
    /// 7. end streams and waiting calls if the cluster has retired as the primary.
    ///
    /// @param protocol the protocol's name, as for [#authentication]
    public List<ServerServiceDefinition> intercept(
            String protocol, List<ServerServiceDefinition> services, GrpcMethodPolicy policy) {
        var describing = new DescribingInterceptor(policy, UsageInterceptor::currentActivity);
        var access = new AccessInterceptor(policy, member, revocations());
        var authentication =
                new AuthenticationInterceptor(policy, member, authentication(protocol), member.majorityClock());
        var learner = new DiagnosisBypass(policy, leaderLossMonitor, new LearnerInterceptor(policy, member));
        var leaderRequired = new LeaderRequiredInterceptor(leaderLossMonitor);
        var catchUp = new DiagnosisBypass(
                policy, leaderLossMonitor, new CatchUpInterceptor(policy, member, modulesReady, clientGate));
        return services.stream()
                .map(service -> ServerInterceptors.intercept(
                        service,
                        new ErrorInterceptor(),
                        new WriteSourceInterceptor(),
                        new RetirementInterceptor(policy, member, revocations()::onChange),
                        access,
                        describing,
                        authentication,
                        learner,
                        leaderRequired,
                        catchUp,
                        new AvoidHintInterceptor(member.condition().warmth())))
                .toList();
    }

    /// Ends all waiting calls in an orderly way. Call this before the server stops: such a call
    /// keeps its place in a queue, for example that of a lock, whereas a call whose connection
    /// breaks may lose it.
    public void drain() {
        waitingCalls.drain();
        stateReaders.drain();
    }

    @Override
    public void close() {
        controllers.close();
        shared.close();
        timers.shutdownNow();
        stateReaders.close();
        passwordHasher.close();
        watchExecutor.shutdown();
        backgroundExecutor.shutdownNow();
        blockingExecutor.shutdownNow();
    }
}
