package io.althing.protocol.kubernetes.objects;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.althing.feature.kubernetes.api.EncodedObject;
import io.althing.feature.kubernetes.api.ListOptions;
import io.althing.feature.kubernetes.api.ListPart;
import io.althing.feature.kubernetes.api.ObjectWatch;
import io.althing.feature.kubernetes.object.ObjectJson;
import io.althing.feature.kubernetes.rbac.AccessRequest;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.node.Member;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.HttpStream;
import io.althing.protocol.kubernetes.http.KubernetesCall;
import io.althing.protocol.kubernetes.http.ResourcePath;
import io.althing.protocol.kubernetes.http.ResponseFormat;
import io.althing.protocol.kubernetes.http.StatusResponses;
import io.althing.store.auth.Team;
import io.althing.store.data.Limit;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Sends the responses of lists and watches. Both apply backpressure: they read more only after the
/// client has accepted what was sent.
public record CollectionReads(Member member, Authorization authorization) {
    @Limit(
            of = "time of a Kubernetes watch",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.SECONDS,
            beyond = "it ends, and the client opens another")
    private static final long WATCH_SECONDS_MAX = 3_600;

    private static final long BOOKMARK_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long LAST_BOOKMARK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int ELECTIONS_WITHOUT_LEADER_MAX = 3;
    private static final byte[] COMMA = {','};

    static ListOptions options(KubernetesCall call, ResourcePath path) {
        String fields = call.parameter("fieldSelector");
        if (!path.name().isEmpty()) {
            fields = "metadata.name=" + path.name().replaceAll("[\\\\,=]", "\\\\$0")
                    + (fields.isEmpty() ? "" : "," + fields);
        }
        return new ListOptions(
                call.parameter("labelSelector"),
                fields,
                call.parameter("resourceVersion"),
                call.parameter("resourceVersionMatch"),
                Math.max(0, call.number("limit")),
                call.parameter("continue"),
                call.optionalFlag("sendInitialEvents"));
    }

    public void serve(KubernetesCall call, ResourcePath path, ObjectSource source) {
        var view = new ObjectView(call, source.resource(), true, member.majorityClock());
        ListOptions options = options(call, path);
        AccessRequest access = ResourceRoutes.accessOf(call, path);
        if (access.verb().equals("list")) {
            ListPart first = source.list(options).join();
            ObjectNode metadata = ObjectJson.object();
            var auth = member.store().auth();
            // A node needs the teams to decide which Services a pod may resolve.
            if (call.flag("althingTeams") && auth.isEnabled() && call.path().equals("/api/v1/services")) {
                auth.teams().all().stream().map(Team::name).forEach(metadata.putArray("althingTeams")::add);
            }
            list(call, view, first, metadata);
            return;
        }
        long seconds = call.number("timeoutSeconds");
        long lifeNanos =
                TimeUnit.SECONDS.toNanos(seconds > 0 ? Math.min(seconds, WATCH_SECONDS_MAX) : WATCH_SECONDS_MAX);
        try (ObjectWatch watch = source.watch(options).join()) {
            new OpenWatch(call, access, view, watch).run(System.nanoTime() + lifeNanos);
        }
    }

    private static void list(KubernetesCall call, ObjectView view, ListPart first, ObjectNode metadata) {
        List<byte[]> pieces = new ArrayList<>(List.of(view.listStart()));
        HttpStream stream =
                first.next() == null ? null : call.stream(view.format().mediaType());
        boolean hasItems = false;
        ListPart part = first;
        while (true) {
            for (EncodedObject item : part.items()) {
                if (hasItems) {
                    pieces.add(COMMA);
                }
                hasItems = true;
                pieces.add(view.item(item));
            }
            var next = part.next();
            if (next == null || stream == null) {
                break;
            }
            stream.send(pieces).join();
            pieces = new ArrayList<>();
            part = next.get().join();
        }
        pieces.add(listEnd(part, metadata));
        if (stream == null) {
            call.respond(200, view.format().mediaType(), pieces.toArray(byte[][]::new));
        } else {
            stream.send(pieces).join();
        }
    }

    private static byte[] listEnd(ListPart last, ObjectNode metadata) {
        metadata.put("resourceVersion", Long.toString(last.revision()));
        if (!last.continueToken().isEmpty()) {
            metadata.put("continue", last.continueToken());
        }
        if (last.remaining() > 0) {
            metadata.put("remainingItemCount", last.remaining());
        }
        return ("],\"metadata\":" + metadata + "}\n").getBytes(UTF_8);
    }

    /// Streams one watch to its client, on the thread of its request.
    private final class OpenWatch {
        private final KubernetesCall call;
        private final AccessRequest access;
        private final ObjectView view;
        private final ObjectWatch watch;
        private final HttpStream stream;
        private final Semaphore wakeUps = new Semaphore(0);
        private long leaderSeenNanos = System.nanoTime();
        private boolean endsWithBookmark;
        private volatile boolean isStopping;

        OpenWatch(KubernetesCall call, AccessRequest access, ObjectView view, ObjectWatch watch) {
            this.call = call;
            this.access = access;
            this.view = view;
            this.watch = watch;
            this.stream = call.follow(ResponseFormat.JSON, true, _ -> {
                isStopping = true;
                wakeUps.release();
            });
            Background.logFailure(stream.closed().thenRun(wakeUps::release));
        }

        void run(long endNanos) {
            try {
                deliver(endNanos);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } catch (RuntimeException e) {
                if (!stream.closed().isDone() && !(e.getCause() instanceof ClosedChannelException)) {
                    stream.send(List.of(line(
                                    "ERROR",
                                    ObjectJson.bytes(StatusResponses.of(e).status()))))
                            .join();
                }
            }
        }

        private void deliver(long endNanos) throws InterruptedException {
            boolean hasBookmarks = call.flag("allowWatchBookmarks");
            long bookmarkNanos = System.nanoTime() + BOOKMARK_NANOS;
            CompletableFuture<List<ObjectWatch.Event>> next = requestEvents();
            while (!isStopping && !stream.closed().isDone() && System.nanoTime() - endNanos < 0 && hasLeader()) {
                wakeUps.tryAcquire(Math.min(CHECK_NANOS, endNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
                next = sendIfDone(next);
                if (hasBookmarks && System.nanoTime() - bookmarkNanos >= 0) {
                    bookmarkNanos = System.nanoTime() + BOOKMARK_NANOS;
                    watch.requestBookmark();
                }
            }
            if (hasBookmarks) {
                sendLastBookmark(next);
            }
        }

        /// Sends the pending events and a final bookmark, from which the client's next watch can
        /// resume. It gives up after half a second.
        private void sendLastBookmark(CompletableFuture<List<ObjectWatch.Event>> pending) throws InterruptedException {
            long endNanos = System.nanoTime() + LAST_BOOKMARK_NANOS;
            CompletableFuture<List<ObjectWatch.Event>> next = pending;
            endsWithBookmark = false;
            watch.requestBookmark();
            while (!endsWithBookmark && !stream.closed().isDone() && System.nanoTime() - endNanos < 0) {
                wakeUps.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                next = sendIfDone(next);
            }
        }

        private CompletableFuture<List<ObjectWatch.Event>> requestEvents() {
            CompletableFuture<List<ObjectWatch.Event>> next = watch.next();
            Background.logFailure(next.whenComplete((_, _) -> wakeUps.release()));
            return next;
        }

        /// Sends the events if they have arrived, and returns the future to wait for next. The
        /// permission is checked after the events were read, so that no event from after a
        /// revocation is sent.
        private CompletableFuture<List<ObjectWatch.Event>> sendIfDone(CompletableFuture<List<ObjectWatch.Event>> next) {
            boolean isDone = next.isDone();
            authorization.require(call.currentUser(), access);
            if (!isDone) {
                return next;
            }
            List<ObjectWatch.Event> events = next.join();
            endsWithBookmark = !events.isEmpty() && events.getLast().type() == ObjectWatch.EventType.BOOKMARK;
            stream.send(events.stream()
                            .map(event -> line(event.type().name(), view.ofEvent(event)))
                            .toList())
                    .join();
            return requestEvents();
        }

        /// Returns false once this member has had no leader for three election timeouts. A member
        /// that is cut off receives no changes, so its watches end, and their clients move to
        /// another member.
        private boolean hasLeader() {
            var status = member.status();
            if (status.leaderId() != 0) {
                leaderSeenNanos = System.nanoTime();
            }
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - leaderSeenNanos)
                    <= ELECTIONS_WITHOUT_LEADER_MAX * status.electionTimeoutMillis();
        }
    }

    private static byte[] line(String type, byte[] object) {
        byte[] start = ("{\"type\":\"" + type + "\",\"object\":").getBytes(UTF_8);
        return ByteBuffer.allocate(start.length + object.length + 2)
                .put(start)
                .put(object)
                .put((byte) '}')
                .put((byte) '\n')
                .array();
    }
}
