package io.althing.node.transport;

import io.althing.node.environment.HandshakeRefusal;
import io.althing.node.environment.KnownPeers;
import io.althing.node.environment.Peer;
import io.althing.node.environment.PeerListener;
import io.althing.node.environment.PeerMessage;
import io.althing.raft.membership.MemberId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.AttributeKey;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Waits for a [HandshakeRequest] on an accepted connection and sends the [HandshakeResponse]; only
/// then frames are accepted. Also answers a [MemberInfoRequest], a [ReplacementRequest], and
/// requests for a [ClusterInfo]. Invalid data closes the connection.
final class InboundHandshakeHandler extends ByteToMessageDecoder {
    /// The channel attribute that holds the handshake of the member at the other end of an accepted
    /// connection.
    static final AttributeKey<HandshakeRequest> FROM = AttributeKey.valueOf(InboundHandshakeHandler.class, "from");

    private static final long TIMEOUT_SECONDS = 5;
    private static final long REPLACEMENT_SECONDS = 30;

    private final NettyPeerNetwork network;
    private final PendingHandshakeLimit limit;
    private boolean isCounted;
    private @Nullable ScheduledFuture<?> timeout;

    InboundHandshakeHandler(NettyPeerNetwork network, PendingHandshakeLimit limit) {
        this.network = network;
        this.limit = limit;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    public void channelActive(ChannelHandlerContext context) {
        if (network.events() == null && network.applicant() == null || !limit.enter()) {
            Channels.close(context);
            return;
        }
        isCounted = true;
        timeout = context.executor().schedule(() -> Channels.close(context), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        context.fireChannelActive();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() >= Long.BYTES
                && network.applicant() instanceof NettyPeerNetwork.ApplicantHandler applicant) {
            answerAsApplicant(context, in.readLong(), applicant);
            in.skipBytes(in.readableBytes());
            return;
        }
        if (in.readableBytes() >= Long.BYTES && !HandshakeRequest.isMagic(in.getLong(in.readerIndex()))) {
            onRequest(context, in);
            return;
        }
        int version = HandshakeRequest.version(in);
        if (version < 0) {
            return;
        }
        // Do not decode a request of another version, because it may have other fields.
        HandshakeRequest handshakeRequest = version == HandshakeRequest.VERSION ? HandshakeRequest.decode(in) : null;
        if (handshakeRequest == null && version == HandshakeRequest.VERSION) {
            return;
        }
        HandshakeRefusal refusal =
                handshakeRequest == null ? HandshakeRefusal.VERSION : check(context, handshakeRequest);
        done();
        ByteBuf answer = HandshakeResponse.encode(
                refusal == null ? HandshakeResponse.ACCEPTED : refusal.code(),
                context.alloc().buffer(HandshakeResponse.BYTES));
        if (refusal != null || handshakeRequest == null) {
            in.skipBytes(in.readableBytes());
            context.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        Channels.logFailure(context.writeAndFlush(answer, context.voidPromise()));
        MemberId from = new MemberId(handshakeRequest.from());
        PeerTraffic peerTraffic = network.traffic(from);
        context.pipeline().addLast(peerTraffic.counter());
        context.pipeline()
                .addLast(FrameCodec.reader(
                        network.knownPeers().names().nameOf(from),
                        message -> received(from, message),
                        peerTraffic.unreadable::increment));
        context.pipeline().remove(this);
        network.peerConnected(from);
    }

    private static void answerAsApplicant(
            ChannelHandlerContext context, long magic, NettyPeerNetwork.ApplicantHandler applicant) {
        if (magic == ClusterInfo.CREATE_MAGIC) {
            applicant.onCreationRequest().run();
        } else if (magic != ClusterInfo.MAGIC) {
            Channels.close(context);
            return;
        }
        context.writeAndFlush(Unpooled.wrappedBuffer(applicant.response().get().encode()))
                .addListener(ChannelFutureListener.CLOSE);
    }

    private void onRequest(ChannelHandlerContext context, ByteBuf in) {
        long magic = in.getLong(in.readerIndex());
        if (magic == ClusterInfo.MAGIC) {
            in.skipBytes(in.readableBytes());
            answer(context, "");
        } else if (magic == MemberInfoRequest.MAGIC) {
            if (in.readableBytes() >= MemberInfoRequest.BYTES) {
                in.skipBytes(Long.BYTES);
                MemberInfoRequest request = MemberInfoRequest.decode(in);
                in.skipBytes(in.readableBytes());
                if (request == null) {
                    Channels.close(context);
                } else {
                    sendText(context, request.clusterId(), () -> network.memberInfo(request.topic()));
                }
            }
        } else if (magic == MemberInfoRequest.ViewQuery.MAGIC) {
            if (!MemberInfoRequest.ViewQuery.isIncomplete(in)) {
                MemberInfoRequest.ViewQuery request = MemberInfoRequest.ViewQuery.decode(in);
                in.skipBytes(in.readableBytes());
                if (request == null) {
                    Channels.close(context);
                } else {
                    sendText(context, request.clusterId(), () -> network.view(request.query()));
                }
            }
        } else if (magic != ReplacementRequest.MAGIC) {
            in.skipBytes(in.readableBytes());
            Channels.close(context);
        } else if (in.readableBytes() >= ReplacementRequest.BYTES) {
            in.skipBytes(Long.BYTES);
            ReplacementRequest request = ReplacementRequest.decode(in);
            in.skipBytes(in.readableBytes());
            requestReplacement(context, request);
        }
    }

    /// Answers a [MemberInfoRequest]. The text is created on a separate thread, because the network
    /// thread also handles heartbeats.
    private void sendText(ChannelHandlerContext context, long clusterId, Supplier<String> text) {
        if (clusterId != network.identity().clusterId()) {
            Channels.close(context);
            return;
        }
        Thread.ofVirtual()
                .name("member-info")
                .start(() -> context.writeAndFlush(Unpooled.wrappedBuffer(ClusterInfo.withHead(text.get())))
                        .addListener(ChannelFutureListener.CLOSE));
    }

    /// Passes a [ReplacementRequest] to the member. The response is sent later, after the
    /// replacement has been applied or refused.
    @SuppressWarnings("FutureReturnValueIgnored") // The inner future is returned through thenCompose.
    private void requestReplacement(ChannelHandlerContext context, ReplacementRequest request) {
        PeerListener events = network.events();
        if (events == null || request.clusterId() != network.identity().clusterId()) {
            answer(context, "it belongs to another cluster");
            return;
        }
        if (timeout != null) {
            timeout.cancel(false);
            timeout = context.executor().schedule(() -> Channels.close(context), REPLACEMENT_SECONDS, TimeUnit.SECONDS);
        }
        events.replacementRequested(
                request.lost(),
                request.directory(),
                refusal -> context.executor().execute(() -> answer(context, refusal)));
    }

    /// Sends the [ClusterInfo] or a refusal, and closes the connection.
    ///
    /// @param refusal the reason for a refusal; empty on success
    private void answer(ChannelHandlerContext context, String refusal) {
        byte[] answer = refusal.isEmpty()
                ? ClusterInfo.of(
                                network.identity().clusterId(),
                                network.identity().self(),
                                network.knownPeers())
                        .encode()
                : ClusterInfo.refusal(refusal);
        context.writeAndFlush(Unpooled.wrappedBuffer(answer)).addListener(ChannelFutureListener.CLOSE);
    }

    private void received(MemberId from, PeerMessage message) {
        PeerListener events = network.events();
        if (events != null) {
            events.received(from, message);
        }
    }

    private @Nullable HandshakeRefusal check(ChannelHandlerContext context, HandshakeRequest handshakeRequest) {
        // Set this before reading the known peers, so that a concurrent change of them finds this connection and
        // can close it.
        context.channel().attr(FROM).set(handshakeRequest);
        HandshakeRefusal refusal = refusal(handshakeRequest);
        PeerListener events = network.events();
        if (refusal == null && events != null) {
            MemberId from = new MemberId(handshakeRequest.from());
            events.accepted(from, handshakeRequest.directory());
            if (!network.knownPeers().knows(from)) {
                events.unknownPeerConnected(from, handshakeRequest.urls());
            }
        }
        return refusal;
    }

    private @Nullable HandshakeRefusal refusal(HandshakeRequest handshakeRequest) {
        MemberId from = new MemberId(handshakeRequest.from());
        if (handshakeRequest.clusterId() != network.identity().clusterId()) {
            return HandshakeRefusal.WRONG_CLUSTER;
        }
        if (handshakeRequest.to() != network.identity().self().value()) {
            return HandshakeRefusal.WRONG_MEMBER;
        }
        KnownPeers knownPeers = network.knownPeers();
        if (knownPeers.removed().contains(from)) {
            return HandshakeRefusal.REMOVED;
        }
        if (knownPeers.isOtherRestore(handshakeRequest.restoredState())) {
            return HandshakeRefusal.OTHER_RESTORE;
        }
        if (!knownPeers.knows(from) && !areAddresses(handshakeRequest.urls())) {
            return HandshakeRefusal.UNKNOWN_MEMBER;
        }
        return knownPeers.hasOtherDirectory(from, handshakeRequest.directory())
                ? HandshakeRefusal.WRONG_DIRECTORY
                : null;
    }

    /// Returns whether an unknown member has sent valid peer URLs. It may have joined while this
    /// member was down, and may even be the leader, so this member must be able to connect to it.
    private static boolean areAddresses(List<String> urls) {
        try {
            urls.forEach(Peer.Endpoint::of);
            return !urls.isEmpty();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private void done() {
        if (isCounted) {
            isCounted = false;
            limit.leave();
        }
        if (timeout != null) {
            timeout.cancel(false);
            timeout = null;
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        done();
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Channels.close(context);
    }
}
