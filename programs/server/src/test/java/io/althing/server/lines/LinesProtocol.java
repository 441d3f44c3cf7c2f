package io.althing.server.lines;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.node.metrics.WaitingCallMetrics;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.endpoint.HttpExchange;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.endpoint.UdpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.read.ChangeFeed;
import io.althing.platform.waiting.WaitingCall;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.string.StringDecoder;
import io.netty.handler.codec.string.StringEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// `PUT key value`, `GET key`, `WAIT key` (until it changes) and `WHO`, each on a line; and
/// `GET /lines/key` over HTTP.
final class LinesProtocol implements Protocol {

    private final ProtocolContext context;
    private final Member member;
    private final int lengthMax;
    private final String path;
    private final LongAdder requests = new LongAdder();
    private final WaitingCallMetrics waits = new WaitingCallMetrics();

    LinesProtocol(ProtocolContext context, int lengthMax, String path) {
        this.context = context;
        this.member = context.member();
        this.lengthMax = lengthMax;
        this.path = path;
        context.waitingCalls().register("lines", waits);
    }

    @Override
    public List<TcpEndpoint> tcpEndpoints() {
        return List.of(new TcpEndpoint(LinesModule.LISTEN_URLS, this::connect));
    }

    @Override
    public List<HttpEndpoint> httpEndpoints() {
        return List.of(new HttpEndpoint(LinesModule.LISTEN_HTTP, lengthMax, this::respond, List.of()));
    }

    @Override
    public List<UdpEndpoint> udpEndpoints() {
        return List.of(new UdpEndpoint(LinesModule.LISTEN_UDP, Echo::new));
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        return List.of(HttpRoute.ofPublic(HttpRoute.ANY_METHOD, path, this::respond));
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter("althing_lines_requests_total", "Requests.").sample(requests.sum());
    }

    @Override
    public void close() {}

    private List<ChannelHandler> connect(ClientConnection client) {
        return List.of(
                new LineBasedFrameDecoder(lengthMax),
                new StringDecoder(StandardCharsets.UTF_8),
                new StringEncoder(StandardCharsets.UTF_8),
                new Connection(client));
    }

    private void get(String key, Consumer<String> reply) {
        requests.increment();
        member.read(
                RangeQuery.of(KeyRange.single(Bytes.utf8(key))),
                outcome -> reply.accept(
                        switch (outcome) {
                            case Outcome.Answered<CommandResult>(CommandResult.Range range)
                            when !range.pairs().isEmpty() ->
                                range.pairs().getFirst().value().toString();
                            default -> "";
                        }));
    }

    private void respond(HttpExchange exchange) {
        String path = exchange.request().uri();
        String key = path.substring(path.lastIndexOf('/') + 1);
        get(key, value -> exchange.respond(value.isEmpty() ? 404 : 200, value));
    }

    private static final class Echo extends SimpleChannelInboundHandler<DatagramPacket> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
            context.writeAndFlush(new DatagramPacket(packet.content().retain(), packet.sender()));
        }
    }

    private final class Connection extends SimpleChannelInboundHandler<String> {
        private final ClientConnection client;
        private WaitingCall<String> waiting;

        Connection(ClientConnection client) {
            this.client = client;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, String line) {
            String[] words = line.split(" ", 3);
            switch (words[0]) {
                case "PUT" -> {
                    requests.increment();
                    Command put = new Command.Put(Bytes.utf8(words[1]), Bytes.utf8(words[2]), 0, false, false, false);
                    member.write(
                            put, outcome -> send(context, outcome instanceof Outcome.Answered<?> ? "OK" : "ERROR"));
                }
                case "GET" -> get(words[1], value -> send(context, value));
                case "WAIT" -> await(context, KeyRange.single(Bytes.utf8(words[1])));
                case "WHO" ->
                    send(
                            context,
                            client.address() + " " + client.certificateUser().name());
                default -> throw new IllegalArgumentException(line);
            }
        }

        private void await(ChannelHandlerContext channel, KeyRange key) {
            waiting = context.waitingCalls().of(new LineObserver(channel), waits, () -> {});
            long next = member.store().revision() + 1;
            var call = waiting;
            var listener = ChangeFeed.waking(() -> call.onNext("CHANGED"), member.watches()::revision);
            var executor = context.waitingCalls().callbackExecutor();
            call.hold(() -> new ChangeFeed(member.watches(), executor, key, next, listener)::close);
            send(channel, "WAITING");
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (waiting != null) {
                waiting.cancel();
            }
        }
    }

    private static void send(ChannelHandlerContext context, String line) {
        context.writeAndFlush(line + "\n");
    }

    private record LineObserver(ChannelHandlerContext channel) implements StreamObserver<String> {
        @Override
        public void onNext(String line) {
            send(channel, line);
        }

        @Override
        public void onError(Throwable cause) {
            send(channel, "TRY ANOTHER MEMBER");
        }

        @Override
        public void onCompleted() {}
    }
}
