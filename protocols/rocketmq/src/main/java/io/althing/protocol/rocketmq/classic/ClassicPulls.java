package io.althing.protocol.rocketmq.classic;

import io.althing.feature.messaging.state.MessagingModule;
import io.althing.feature.messaging.state.MessagingReader;
import io.althing.feature.messaging.state.MessagingRequest;
import io.althing.feature.messaging.state.OffsetReader;
import io.althing.feature.messaging.state.filter.MessageFilter;
import io.althing.feature.messaging.state.model.Message;
import io.althing.feature.messaging.state.model.QueueState;
import io.althing.feature.messaging.state.model.StoredMessage;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.ProtocolContext;
import io.althing.platform.activity.NameKind;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.Observed;
import io.althing.platform.read.Observer;
import io.althing.platform.read.StateAccess;
import io.althing.platform.waiting.WaitingCall;
import io.althing.protocol.rocketmq.remoting.ClassicMessages;
import io.althing.protocol.rocketmq.remoting.ClassicNames;
import io.althing.protocol.rocketmq.remoting.PhysicalOffset;
import io.althing.protocol.rocketmq.remoting.RemotingFrame;
import io.althing.protocol.rocketmq.remoting.RemotingReply;
import io.althing.protocol.rocketmq.remoting.RemotingResult;
import io.althing.store.data.Bytes;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Handles pull requests, which read messages by offset. If there are no new messages and the
/// client allows it, the request waits for them.
final class ClassicPulls {
    private static final int COMMITS = 1;
    private static final int MAY_WAIT = 2;
    private static final int HAS_FILTER = 4;
    private static final int BYTES_MAX = 1 << 20;
    private static final int MESSAGES_MAX = 1_000;
    private static final long WAIT_MILLIS_MAX = 60_000;

    /// The languages whose clients themselves discard messages with non-matching tags. The Go
    /// client does not.
    private static final Set<String> CHECKING_TAGS = Set.of("JAVA", "CPP");

    private final ProtocolContext context;
    private final StateAccess<MessagingRequest> state;
    private final ClassicOffsets offsets;
    private final WaitingCallMetrics waits = new WaitingCallMetrics();

    ClassicPulls(ProtocolContext context, ClassicOffsets offsets) {
        this.context = context;
        this.state = context.access(MessagingModule.MACHINE);
        this.offsets = offsets;
        context.waitingCalls().register("rocketmq_classic_pull", waits);
    }

    CompletableFuture<RemotingReply> pull(ClassicCall call) {
        var request = call.request();
        int flags = request.integer("sysFlag", 0);
        String topic = ClassicNames.topic(request);
        call.activity().waits();
        call.connection().activity.addGroup(request.text("consumerGroup", ""));
        if (ClassicNames.groupOfRetries(topic) == null) {
            call.activity().read(NameKind.TOPIC, topic);
        }
        // A consumer with assigned queues names its group only here, and not in its heartbeats.
        String group = request.text("consumerGroup");
        call.activity().read(NameKind.GROUP, group);
        int queue = request.integer("queueId");
        GroupSession session = call.connection().groups.get(group);
        checkBroadcasting(request, session);
        var pull = new Pull(call, topic, queue, filter(request, session, topic));
        if (session != null && session.takeMove(topic, queue) instanceof Long offset) {
            return pull.read(reader -> reply(RemotingResult.OFFSET_MOVED, reader.queue(topic, queue), offset));
        }
        if ((flags & COMMITS) != 0) {
            // Ignore a failure, because the client's next commit repeats the offset.
            var _ = offsets.commit(call);
        }
        long waitMillis = (flags & MAY_WAIT) == 0 ? 0 : request.number("suspendTimeoutMillis", 0);
        return pull.read(pull::page)
                .thenCompose(page -> page.result() == RemotingResult.NOTHING_NEW && waitMillis > 0
                        ? pull.await(page, Math.min(waitMillis, WAIT_MILLIS_MAX))
                        : CompletableFuture.completedFuture(page));
    }

    /// Rejects the pull of a broadcasting consumer if its group forbids broadcasting. Only the
    /// heartbeat says whether a consumer broadcasts, so a push consumer must send one first. As in
    /// RocketMQ, a pull with its own filter needs no heartbeat, because tools send such pulls.
    private void checkBroadcasting(RemotingFrame request, @Nullable GroupSession session) {
        String group = request.text("consumerGroup");
        boolean mayBroadcast =
                session == null ? (request.integer("sysFlag", 0) & HAS_FILTER) == 0 : session.isBroadcasting;
        if (!mayBroadcast
                || state.readNow(keys -> new OffsetReader(new MessagingReader(keys)).allowsBroadcasting(group))) {
            return;
        }
        throw session == null
                ? RemotingResult.NO_SUBSCRIPTION.because(
                        "this member does not know the consumer's message model yet: retry after the next heartbeat")
                : RemotingResult.FORBIDDEN.because("the group " + group + " has consumeBroadcastEnable=false: use the"
                        + " message model CLUSTERING, or allow broadcasting with mqadmin updateSubGroup -d true");
    }

    /// Returns the filter for a pull, from the request or from the client's last heartbeat. The
    /// heartbeat may not have arrived yet, for example after the client has moved to this member.
    /// Then a client that checks tags itself gets all messages, and any other client gets an error
    /// and must retry.
    private static String filter(RemotingFrame request, @Nullable GroupSession session, String topic) {
        String type = request.text("expressionType", "");
        if ((request.integer("sysFlag", 0) & HAS_FILTER) != 0) {
            return GroupSession.Wanted.filter(type, request.text("subscription", ""));
        }
        var wanted = session == null ? null : session.wanted(topic);
        if (wanted != null && wanted.version() >= request.number("subVersion", 0)) {
            return wanted.filter();
        }
        if (type.equals("SQL92") || !CHECKING_TAGS.contains(request.language())) {
            throw RemotingResult.NO_SUBSCRIPTION.because(
                    "this member does not know the consumer's filter yet: retry after the next heartbeat");
        }
        return MessageFilter.ALL;
    }

    private static RemotingReply reply(RemotingResult result, QueueState queue, long nextOffset) {
        var fields = Map.of(
                "nextBeginOffset", Long.toString(nextOffset),
                "minOffset", Long.toString(queue.firstOffset()),
                "maxOffset", Long.toString(queue.nextOffset()),
                "suggestWhichBrokerId", "0");
        return new RemotingReply(result, "", fields, Bytes.EMPTY);
    }

    private final class Pull implements StreamObserver<RemotingReply> {
        private final ClassicCall call;
        private final String topic;
        private final int queue;

        /// The filter is kept as text, because its parsed form can take twenty times the memory,
        /// and thousands of pulls can be waiting.
        private final String filterText;

        private final long offset;
        private final int countMax;
        private final CompletableFuture<RemotingReply> awaited = new CompletableFuture<>();

        Pull(ClassicCall call, String topic, int queue, String filterText) {
            var _ = ClassicGroups.parse(filterText);
            this.call = call;
            this.topic = topic;
            this.queue = queue;
            this.filterText = filterText;
            this.offset = call.request().number("queueOffset");
            this.countMax = Math.clamp(call.request().number("maxMsgNums"), 1, MESSAGES_MAX);
        }

        CompletableFuture<RemotingReply> read(Function<MessagingReader, RemotingReply> read) {
            return state.read(call.caller(), ClassicCall.toRead(topic), read.compose(MessagingReader::new));
        }

        /// Reads the next matching messages. If the messages at the requested offset were deleted,
        /// continues with the oldest remaining message. An offset beyond the end is corrected to the
        /// end, as in RocketMQ.
        RemotingReply page(MessagingReader reader) {
            QueueState ends = ClassicCall.queue(reader, topic, queue);
            if (offset < 0 || offset > ends.nextOffset()) {
                return reply(RemotingResult.OFFSET_MOVED, ends, offset < 0 ? ends.firstOffset() : ends.nextOffset());
            }
            if (offset == ends.nextOffset() || !call.connection().channel.isActive()) {
                return reply(RemotingResult.NOTHING_NEW, ends, offset);
            }
            MessageFilter filter = MessageFilter.parse(filterText);
            boolean isAll = filter.covers(MessageFilter.parse(MessageFilter.ALL));
            var scanned = reader.messages(topic, queue, offset, isAll ? countMax : MESSAGES_MAX, BYTES_MAX);
            ByteBuf body = Unpooled.buffer();
            long next = ends.nextOffset();
            int count = 0;
            for (var messages = scanned.iterator(); messages.hasNext() && count < countMax; ) {
                StoredMessage stored = messages.next();
                next = stored.position().offset() + 1;
                if (filter.test(asFiltered(stored.message()))) {
                    var physical = PhysicalOffset.of(topic, stored.position());
                    ClassicMessages.write(
                            body, topic, stored, physical, call.connection().storeHost(), Map.of());
                    count++;
                }
            }
            if (count == 0) {
                return reply(next == offset ? RemotingResult.NOTHING_NEW : RemotingResult.PULL_AGAIN, ends, next);
            }
            var fields = reply(RemotingResult.OK, ends, next).fields();
            return new RemotingReply(RemotingResult.OK, "FOUND", fields, Bytes.wrap(ByteBufUtil.getBytes(body)));
        }

        /// An SQL condition can name every property that the consumer sees, such as `KEYS`.
        private Message asFiltered(Message message) {
            return filterText.startsWith(MessageFilter.SQL)
                    ? message.withProperties(ClassicMessages.properties(message, Map.of()))
                    : message;
        }

        CompletableFuture<RemotingReply> await(RemotingReply nothing, long waitMillis) {
            var waitingPulls = call.connection().waitingPulls;
            WaitingCall<RemotingReply> waiting = context.waitingCalls().of(this, waits, () -> onNext(nothing));
            waitingPulls.add(waiting);
            long keptBytes = 2L * filterText.length();
            call.connection().keep(keptBytes);
            waiting.setTimeout(waitMillis, () -> waiting.onNext(nothing));
            var changes = MessagingReader.changesOfQueue(topic, queue);
            Consumer<RemotingReply> changed = page -> {
                if (page.result() != RemotingResult.NOTHING_NEW) {
                    waiting.onNext(page);
                }
            };
            waiting.hold(() -> state.observe(
                    call.caller(),
                    ClassicCall.toRead(topic),
                    Consistency.SERIALIZABLE,
                    keys -> Observed.of(page(new MessagingReader(keys)), changes),
                    Observer.of(changed, waiting::onError))::close);
            if (!call.connection().channel.isActive()) {
                // The connection may have closed before this pull was registered, in which case nothing else
                // cancels the pull.
                waiting.cancel();
            }
            return awaited.whenComplete((_, _) -> {
                waitingPulls.remove(waiting);
                call.connection().keep(-keptBytes);
            });
        }

        @Override
        public void onNext(RemotingReply reply) {
            awaited.complete(reply);
        }

        @Override
        public void onError(Throwable cause) {
            awaited.completeExceptionally(cause);
        }

        @Override
        public void onCompleted() {}
    }
}
