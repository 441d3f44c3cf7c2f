package io.althing.example.todo;

import io.althing.node.Outcome;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.endpoint.ClientConnection;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.TcpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.auth.Caller;
import io.althing.store.command.CommandResult;
import io.althing.store.command.ModuleRejection;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.string.StringDecoder;
import io.netty.handler.codec.string.StringEncoder;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// `list` and the requests of [TodoStateMachine], each on a line; `GET /todo` over HTTP.
record TodoProtocol(ProtocolContext context, int lineMax, LongAdder requests) implements Protocol {
    @Override
    public List<TcpEndpoint> tcpEndpoints() {
        return List.of(new TcpEndpoint(TodoProtocolModule.LISTEN_URLS, this::handlers));
    }

    @Override
    public List<HttpRoute> httpRoutes() {
        return List.of(new HttpRoute("/todo", web -> respond(web.client(), "list", text -> web.respond(200, text))));
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        out.counter("althing_todo_requests_total", "Requests.").sample(requests.sum());
    }

    private List<ChannelHandler> handlers(ClientConnection client) {
        var requestHandler = new SimpleChannelInboundHandler<String>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, String line) {
                respond(client, line, context::writeAndFlush);
            }
        };
        return List.of(new LineBasedFrameDecoder(lineMax), new StringDecoder(), new StringEncoder(), requestHandler);
    }

    private void respond(ClientConnection client, String request, Consumer<String> reply) {
        requests.increment();
        Caller caller = context.authentication().caller(null, client.certificateUser());
        if (request.equals("list")) {
            list(caller, items -> reply.accept(items + "\n"));
        } else {
            var command = TodoStateMachine.command(request).onBehalfOf(caller);
            context.member().write(command, outcome -> reply.accept(text(outcome)));
        }
    }

    private static String text(Outcome<CommandResult> outcome) {
        return switch (outcome) {
            case Outcome.Answered<CommandResult>(CommandResult.ModuleResult(var _, TodoStateMachine.Done(var item))) ->
                "ok " + item + "\n";
            case Outcome.Answered<CommandResult>(CommandResult.ModuleResult(var _, ModuleRejection(var reason))) ->
                "error: " + reason + "\n";
            default -> "error: " + outcome + "\n";
        };
    }

    private void list(Caller caller, Consumer<String> reply) {
        context.member().awaitLinearizable(outcome -> {
            var store = context.member().store();
            boolean isAllowed = store.authorizer().checkRead(caller, TodoStateMachine.PERMISSION) == null;
            boolean isCurrent = outcome instanceof Outcome.Answered<?>;
            reply.accept(isAllowed && isCurrent ? TodoStateMachine.list(store) : "error: no permission or no leader\n");
        });
    }
}
