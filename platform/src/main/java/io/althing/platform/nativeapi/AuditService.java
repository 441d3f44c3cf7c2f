package io.althing.platform.nativeapi;

import io.althing.api.v1.AuditFilter;
import io.althing.api.v1.AuditGrpc;
import io.althing.api.v1.AuditRecord;
import io.althing.api.v1.ExportAuditRequest;
import io.althing.api.v1.ListAuditRequest;
import io.althing.api.v1.ListAuditResponse;
import io.althing.node.Member;
import io.althing.platform.authentication.AuthenticationInterceptor;
import io.althing.platform.concurrent.Background;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.grpc.PageLimit;
import io.althing.platform.grpc.UnaryResponses;
import io.althing.platform.read.ReadQueue;
import io.althing.store.AuditLogReader;
import io.althing.store.StoreView;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.data.Limit;
import io.althing.store.memory.HeapShare;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/// Implements `althing.v1.Audit`, which reads the audit log. Its quota keeps the log so small
/// that a request may scan all of it.
final class AuditService extends AuditGrpc.AuditImplBase {
    @Limit(
            of = "reads of the audit log that wait at one member",
            per = Limit.Per.CLUSTER,
            shared = true,
            beyond = "try later; the busiest users are refused at 7/8 of the limit")
    private static final int WAITING_MAX = 32;

    private final Member member;

    /// Every member of a team may read, so the reads take turns, and do not delay maintenance.
    private final ReadQueue reads;

    AuditService(Member member, ThreadFactory threads) {
        this.member = member;
        this.reads = ReadQueue.withThreads("audit", 1, threads, WAITING_MAX, member.memory(HeapShare.WORK));
    }

    @Override
    public void list(ListAuditRequest request, StreamObserver<ListAuditResponse> call) {
        read(AuthenticationInterceptor.currentCaller(), call, (store, isVisible) -> {
            int limit = PageLimit.of(request.getLimit());
            long before = request.getBefore() <= 0 ? Long.MAX_VALUE : request.getBefore();
            var last = new ArrayDeque<AuditRecord>();
            var actions = new TreeSet<String>();
            store.auditLog().readBackwards(before, (place, record) -> {
                if (isVisible.test(record.team(), place)) {
                    if (request.getBefore() <= 0) {
                        actions.add(record.action().type());
                    }
                    if (last.size() <= limit && matches(request.getFilter(), record)) {
                        last.add(message(place, record));
                    }
                }
                return last.size() <= limit || request.getBefore() <= 0;
            });
            boolean hasMore = last.size() > limit;
            if (hasMore) {
                last.removeLast();
            }
            UnaryResponses.complete(
                    call,
                    ListAuditResponse.newBuilder()
                            .addAllRecords(last)
                            .setMore(hasMore)
                            .addAllActions(actions)
                            .build());
        });
    }

    @Override
    public void export(ExportAuditRequest request, StreamObserver<AuditRecord> call) {
        var out = (ServerCallStreamObserver<AuditRecord>) call;
        var export = new Export(request, out);
        out.setOnReadyHandler(export::resume);
        export.resume();
    }

    /// Streams the matching records, as fast as the client reads them.
    private final class Export {
        private final Caller caller = AuthenticationInterceptor.currentCaller();
        private final AtomicBoolean isSending = new AtomicBoolean();
        private final AuditFilter filter;
        private final ServerCallStreamObserver<AuditRecord> out;

        // Only the thread that has set isSending uses these.
        private long next;
        private boolean isPaused;

        Export(ExportAuditRequest request, ServerCallStreamObserver<AuditRecord> out) {
            this.filter = request.getFilter();
            this.next = request.getAfter() + 1;
            this.out = out;
        }

        void resume() {
            if (isSending.compareAndSet(false, true)) {
                read(caller, out, this::send);
            }
        }

        private void send(StoreView store, BiPredicate<String, Long> isVisible) {
            do {
                isPaused = false;
                store.auditLog().read(next, (place, record) -> {
                    isPaused = !out.isReady();
                    if (!isPaused && isVisible.test(record.team(), place) && matches(filter, record)) {
                        out.onNext(message(place, record));
                    }
                    next = isPaused ? place : place + 1;
                    return !isPaused;
                });
                if (!isPaused) {
                    out.onCompleted();
                    return;
                }
                isSending.set(false);
                // The client may have become ready just before the flag was cleared.
            } while (out.isReady() && isSending.compareAndSet(false, true));
        }
    }

    /// @param reader gets the store, and a test whether the caller may read a team's record at a place
    private void read(Caller caller, StreamObserver<?> call, BiConsumer<StoreView, BiPredicate<String, Long>> reader) {
        UnaryResponses.whenLinearizable(member, call, store -> {
            Failure failure = store.authorizer().checkRead(caller, AuditLogReader.PERMISSION_RANGE);
            List<Team> own = store.auth().teams().ofUser(Objects.requireNonNullElse(caller.user(), ""));
            BiPredicate<String, Long> isVisible = (team, place) -> failure == null
                    || own.contains(new Team(team))
                            && place >= store.auditLog().startOfTeam(team).place();
            RequestErrors.throwIfFailed(own.isEmpty() || caller.isAnonymous() ? failure : null);
            CompletableFuture<Boolean> done = reads.submit(caller, 0, () -> {
                UnaryResponses.checked(call, () -> reader.accept(store, isVisible));
                return true;
            });
            Background.logFailure(done.exceptionally(error -> {
                call.onError(RequestErrors.of(error));
                return false;
            }));
        });
    }

    private static boolean matches(AuditFilter filter, io.althing.store.cluster.AuditRecord record) {
        long at = record.origin().atMillis();
        return (filter.getUser().isEmpty() || filter.getUser().equals(record.user()))
                && record.action().type().startsWith(filter.getAction())
                && (filter.getTeam().isEmpty() || filter.getTeam().equals(record.team()))
                && at >= filter.getFromMillis()
                && (filter.getToMillis() == 0 || at < filter.getToMillis());
    }

    private static AuditRecord message(long place, io.althing.store.cluster.AuditRecord record) {
        return AuditRecord.newBuilder()
                .setPlace(place)
                .setAtMillis(record.origin().atMillis())
                .setAt(Instant.ofEpochMilli(record.origin().atMillis()).toString())
                .setUser(record.user())
                .setAddress(record.origin().address())
                .setMember(record.origin().memberId())
                .setAction(record.action().type())
                .setSubject(record.action().subject())
                .setDetail(record.action().detail())
                .setTeam(record.team())
                .build();
    }
}
