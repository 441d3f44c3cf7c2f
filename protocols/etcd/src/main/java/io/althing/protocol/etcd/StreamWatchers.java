package io.althing.protocol.etcd;

import io.althing.node.Member;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.OpenUse;
import io.althing.platform.activity.ReportedName;
import io.althing.platform.activity.RequestActivity;
import io.althing.platform.activity.UseType;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.error.RequestException;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.platform.usage.WatchCounter;
import io.althing.protocol.etcd.message.EtcdErrors;
import io.althing.protocol.etcd.message.NewerFields;
import io.althing.store.auth.AuthState;
import io.althing.store.auth.Caller;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Authorizer;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.KeyRange;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.althing.store.memory.MemoryLease;
import io.althing.store.watch.StoreWatcher;
import io.althing.store.watch.StoreWatcher.PollResult;
import io.etcd.jetcd.api.WatchCancelRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchCreateRequest.FilterType;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Creates, polls and cancels the watchers of one watch stream. Use it only within a run of its
/// [EtcdWatchStream].
///
/// Watchers are polled only while the call is ready for more responses, so the watchers of a slow
/// client fall behind and catch up later. They are polled in rotation, so that a busy watcher
/// cannot starve the others.
final class StreamWatchers implements AutoCloseable {
    @Limit(of = "watchers of one stream", per = Limit.Per.CONNECTION)
    private static final int WATCHERS_MAX = 100_000;

    /// The estimated memory of a watcher, not counting its keys.
    private static final int WATCHER_BYTES = 640;

    private static final int POLL_BYTES_MAX = 256 << 10;

    /// The most polls in one run. After that, other streams get the thread.
    private static final int POLLS_MAX = 64;

    private static final String COPIED =
            "althing: these keys are read-only here, because a live migration copies them from etcd: watch them there";

    /// The stream to which the watchers send their responses.
    interface WatchOutput {
        boolean isReady();

        void send(WatchResponse response);

        /// Ends the stream and closes the watchers.
        void fail(RequestException error);

        /// Executes an action in a later run of the stream. Thread-safe.
        void enqueue(Runnable action);
    }

    interface Factory {
        StreamWatchers create(WatchOutput watchOutput);
    }

    private static final class Watch {
        final long id;
        final long sizeBytes;
        final KeyRange range;
        final long startRevision;
        final boolean wantsProgress;
        final boolean isFragmented;

        @Nullable
        StoreWatcher watcher;

        /// Whether this watch is in [#pollQueue].
        boolean isQueued;

        boolean isOpen = true;

        OpenUse use = OpenUse.NONE;

        /// Whether this watch has sent no events in the current interval of progress notifications.
        boolean isIdle = true;

        Watch(long id, WatchCreateRequest request) {
            this.id = id;
            this.sizeBytes = sizeOf(request);
            this.range = WatchResponses.range(request);
            this.startRevision = request.getStartRevision();
            this.wantsProgress = request.getProgressNotify();
            this.isFragmented = NewerFields.isFragmented(request);
        }
    }

    private final Caller caller;

    /// The error caused by the token with which the stream was opened, or null if there was no such
    /// error.
    private final @Nullable RequestException tokenError;

    private final RequestActivity activity;
    private final MemoryLease memory;
    private final Member member;
    private final WatchCounter counter;
    private final WatchResponses responses;
    private final ScheduledExecutorService timers;
    private final long progressMillis;
    private final WatchOutput call;
    private final TreeMap<Long, Watch> watches = new TreeMap<>();
    private final ArrayDeque<Watch> pollQueue = new ArrayDeque<>();
    private @Nullable ScheduledFuture<?> progressTimer;
    /// The users and roles against which the permissions of the open watchers were last checked.
    private AuthState checkedAuth;
    private final Runnable endChecks;
    private long nextId;
    private boolean isProgressRequested;

    StreamWatchers(ProtocolContext context, WatchResponses responses, long progressMillis, WatchOutput call) {
        this.caller = AuthenticationInterceptor.currentCaller();
        this.tokenError = AuthenticationInterceptor.tokenError();
        this.activity = UsageInterceptor.currentActivity();
        this.member = context.member();
        this.memory = member.memory(HeapShare.WATCHES).open(caller);
        this.counter = context.userMeters().watchCounter();
        this.responses = responses;
        this.timers = context.timers();
        this.progressMillis = progressMillis;
        this.call = call;
        this.checkedAuth = member.store().auth();
        this.endChecks = context.revocations().onChange(() -> call.enqueue(this::cancelRevoked));
        member.metrics().watchStreams.incrementAndGet();
    }

    void handle(WatchRequest request) {
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> cancel(request.getCancelRequest());
            case PROGRESS_REQUEST -> isProgressRequested = !watches.isEmpty();
            case REQUESTUNION_NOT_SET -> {}
        }
    }

    private void create(WatchCreateRequest request) {
        KeyRange range = WatchResponses.range(request);
        String refusal = refusal(request, range);
        if (refusal != null) {
            call.send(responses.notCreated(refusal, member.watches().revision()));
            return;
        }
        long requestedId = NewerFields.watchId(request);
        Watch watch = new Watch(requestedId == 0 ? freeId() : requestedId, request);
        watches.put(watch.id, watch);
        var name = ReportedName.of(UseType.FOLLOW, NameKind.KEY, range);
        watch.use = activity.open(name.type(), name.kind(), name.name(), name.isPrefix());
        Runnable onNewEvents = () -> queuePoll(watch);
        StoreWatcher watcher = member.watches()
                .open(
                        range,
                        request.getStartRevision(),
                        !request.getFiltersList().contains(FilterType.NOPUT),
                        !request.getFiltersList().contains(FilterType.NODELETE),
                        request.getPrevKv(),
                        () -> call.enqueue(onNewEvents));
        watch.watcher = watcher;
        // All events after this revision are delivered, so the client can first read the state at
        // this revision.
        call.send(responses.created(watch.id, watcher.openedAt()));
        queuePoll(watch);
        if (watch.wantsProgress && progressTimer == null) {
            progressTimer = timers.scheduleAtFixedRate(
                    () -> call.enqueue(this::notifyProgress), progressMillis, progressMillis, TimeUnit.MILLISECONDS);
        }
    }

    /// Returns the reason why the caller may not watch these keys, or null if the watch is allowed.
    private @Nullable String permissionError(KeyRange range) {
        if (tokenError != null) {
            return EtcdErrors.goErrorText(tokenError);
        }
        Failure refusal = member.store().authorizer().checkRead(caller, PermissionSpace.KEYS, range);
        return refusal == null ? null : EtcdErrors.goErrorText(RequestErrors.of(refusal));
    }

    private @Nullable String refusal(WatchCreateRequest request, KeyRange range) {
        String permissionError = permissionError(range);
        if (permissionError != null) {
            return permissionError;
        }
        if (range.isEmpty()) {
            return EtcdErrors.WATCH_RANGE_EMPTY;
        }
        if (isCopied(range)) {
            return COPIED;
        }
        if (request.getStartRevision() < 0) {
            return RequestErrors.COMPACTED;
        }
        long requestedId = NewerFields.watchId(request);
        if (requestedId != 0 && watches.containsKey(requestedId)) {
            return EtcdErrors.WATCH_ID_IN_USE;
        }
        return watches.size() >= WATCHERS_MAX ? EtcdErrors.TOO_MANY_WATCHERS_IN_STREAM : count(sizeOf(request));
    }

    private static long sizeOf(WatchCreateRequest request) {
        return WATCHER_BYTES
                + 2L * request.getKey().size()
                + request.getRangeEnd().size();
    }

    /// Counts one more watcher against the member's memory and the user's limit. Returns the reason
    /// if a limit is reached, and otherwise null.
    private @Nullable String count(long sizeBytes) {
        if (!memory.tryReserve(sizeBytes)) {
            return EtcdErrors.TOO_MANY_WATCHERS_ON_MEMBER;
        }
        try {
            counter.add(caller);
            return null;
        } catch (RequestException e) {
            memory.release(sizeBytes);
            return e.getMessage();
        }
    }

    /// Cancels the watchers whose keys the caller may no longer read. This differs from etcd, where
    /// such watchers keep running.
    private void cancelRevoked() {
        AuthState auth = member.store().auth();
        if (auth.equals(checkedAuth)) {
            return;
        }
        checkedAuth = auth;
        for (Watch watch : List.copyOf(watches.values())) {
            if (Authorizer.forReads(auth).checkRead(caller, PermissionSpace.KEYS, watch.range)
                    instanceof Failure failure) {
                if (failure != Failure.PERMISSION_DENIED) {
                    // Fail the whole stream. Clients then authenticate and resume all watchers on a new stream.
                    call.fail(RequestErrors.revoked(failure));
                    return;
                }
                watches.remove(watch.id);
                close(watch);
                call.send(responses.canceled(watch.id, member.watches().revision()).toBuilder()
                        .setCancelReason(EtcdErrors.goErrorText(RequestErrors.of(failure)))
                        .build());
            }
        }
    }

    private boolean isCopied(KeyRange range) {
        List<KeyRange> copied = member.store().readOnlyKeys();
        return !copied.isEmpty() && copied.stream().anyMatch(range::overlaps);
    }

    /// Cancels a watcher of keys that a migration copies from etcd. The copies leave events out, and
    /// have revisions from which a watch at etcd would skip further events.
    private void cancelIfCopied(Watch watch) {
        if (watch.isOpen && isCopied(watch.range)) {
            watches.remove(watch.id);
            close(watch);
            call.send(responses.canceled(watch.id, 0).toBuilder()
                    .setCancelReason(COPIED)
                    .build());
        }
    }

    private void cancelCopied() {
        if (!member.store().readOnlyKeys().isEmpty()) {
            List.copyOf(watches.values()).forEach(this::cancelIfCopied);
        }
    }

    private long freeId() {
        while (watches.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    private void cancel(WatchCancelRequest request) {
        Watch watch = watches.remove(request.getWatchId());
        if (watch != null) {
            close(watch);
            call.send(responses.canceled(watch.id, member.watches().revision()));
        }
    }

    /// Answers a progress request once all watchers have delivered their pending events.
    private void sendProgress() {
        // Read the revision before checking the watchers, so that synced watchers have delivered all events up to
        // it.
        long revision = member.watches().settledRevision();
        cancelCopied();
        for (Watch watch : watches.values()) {
            if (!isSynced(watch)) {
                // Drop the request if the watcher starts at a future revision, which could delay the response
                // forever.
                isProgressRequested = watch.startRevision <= revision;
                return;
            }
        }
        isProgressRequested = false;
        if (!watches.isEmpty()) {
            call.send(responses.progress(-1, revision));
        }
    }

    private static boolean isSynced(Watch watch) {
        return watch.watcher != null && watch.watcher.isSynced();
    }

    /// Sends the current revision to each idle watcher that asked for progress notifications.
    /// Nothing is sent while the client does not read its responses.
    private void notifyProgress() {
        if (!call.isReady()) {
            return;
        }
        long revision = member.watches().settledRevision();
        cancelCopied();
        for (Watch watch : watches.values()) {
            if (watch.wantsProgress && watch.isIdle && !watch.isQueued && isSynced(watch)) {
                call.send(responses.progress(watch.id, revision));
            }
            watch.isIdle = true;
        }
    }

    private void queuePoll(Watch watch) {
        if (!watch.isQueued && watch.isOpen) {
            watch.isQueued = true;
            pollQueue.add(watch);
        }
    }

    /// Polls the queued watchers while the call is ready for more responses. Returns true if
    /// another run is needed at once, because this run reached its limit of polls.
    boolean deliver() {
        for (int polls = 0; polls < POLLS_MAX; polls++) {
            if (!call.isReady()) {
                return false;
            }
            Watch watch = pollQueue.poll();
            if (watch == null) {
                if (isProgressRequested) {
                    sendProgress();
                }
                return false;
            }
            watch.isQueued = false;
            if (watch.isOpen && watch.watcher != null) {
                poll(watch, watch.watcher);
            }
        }
        return !pollQueue.isEmpty();
    }

    private void poll(Watch watch, StoreWatcher watcher) {
        PollResult polled = watcher.poll(POLL_BYTES_MAX);
        // Check permissions after the poll, so that no event from after a revocation is sent.
        cancelRevoked();
        cancelIfCopied(watch);
        if (!watch.isOpen) {
            return;
        }
        switch (polled) {
            case PollResult.Events events -> {
                watch.isIdle = false;
                member.metrics().sentEvents.add(events.keyEvents().size());
                responses.events(watch.id, events, watch.isFragmented).forEach(call::send);
                if (!events.isAll()) {
                    queuePoll(watch);
                }
            }
            case PollResult.NoEvents _ -> {}
            case PollResult.Compacted(var compactedRevision) -> {
                watches.remove(watch.id);
                close(watch);
                call.send(
                        watcher.isDisplaced()
                                ? responses.displaced(watch.id)
                                : responses.compacted(watch.id, compactedRevision));
            }
        }
    }

    @Override
    public void close() {
        endChecks.run();
        member.metrics().watchStreams.decrementAndGet();
        if (progressTimer != null) {
            progressTimer.cancel(false);
        }
        watches.values().forEach(this::close);
        memory.close();
        watches.clear();
        pollQueue.clear();
    }

    private void close(Watch watch) {
        counter.remove();
        memory.release(watch.sizeBytes);
        watch.isOpen = false;
        watch.use.close();
        if (watch.watcher != null) {
            watch.watcher.close();
        }
    }
}
