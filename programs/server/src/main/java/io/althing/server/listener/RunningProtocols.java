package io.althing.server.listener;

import io.althing.node.Member;
import io.althing.node.MemberStartException;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolOptions;
import io.althing.platform.activity.ActivitySource;
import io.althing.platform.concurrent.Background;
import io.althing.platform.endpoint.GrpcEndpoint;
import io.althing.platform.endpoint.HttpRoute;
import io.althing.platform.endpoint.HttpRouter;
import io.althing.platform.gateway.JsonGateway;
import io.althing.platform.grpc.ErrorInterceptor;
import io.althing.platform.metrics.MetricsSource;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.usage.UsageInterceptor;
import io.althing.platform.usage.UserMetrics;
import io.althing.server.config.EnabledProtocol;
import io.althing.server.traffic.ProtocolTraffic;
import io.althing.store.engine.FileErrors;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The protocols that are running on a member, and the objects that they share: the context, the
/// JSON gateway and the traffic statistics.
public final class RunningProtocols implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(RunningProtocols.class.getName());

    /// A protocol that has been started, with its configuration.
    record RunningProtocol(EnabledProtocol configured, Protocol protocol, List<GrpcEndpoint> grpcEndpoints) {
        String name() {
            return configured.name();
        }
    }

    private final ProtocolContext context;
    private final List<RunningProtocol> all;
    private final List<ServerServiceDefinition> services;
    private final JsonGateway gateway;
    private final ProtocolTraffic traffic;

    private RunningProtocols(ProtocolContext context, List<RunningProtocol> all) {
        this.context = context;
        this.all = all;
        this.services = all.stream()
                .flatMap(each -> metered(each.name(), each.protocol().services()).stream())
                .toList();
        this.gateway = new JsonGateway(
                services,
                protocols().flatMap(protocol -> protocol.jsonRoutes().stream()).toList(),
                context.member().condition().memory());
        this.traffic = new ProtocolTraffic(
                context.member(),
                all.stream().collect(Collectors.toMap(RunningProtocol::name, RunningProtocol::protocol)),
                InstantSource.system());
        Background.scheduleAtFixedRate(context.timers(), traffic::sample, 0, 1, TimeUnit.SECONDS);
    }

    /// Starts the enabled protocols one after another, the built-in protocols first.
    ///
    /// @throws MemberStartException if a protocol cannot start; all protocols are stopped again in
    ///     that case
    public static RunningProtocols start(Member member, ProtocolOptions options, List<EnabledProtocol> enabled)
            throws MemberStartException {
        ProtocolContext context = new ProtocolContext(member, options);
        List<RunningProtocol> started = new ArrayList<>();
        var builtInFirst =
                Comparator.comparing((EnabledProtocol each) -> !each.module().isBuiltIn());
        for (EnabledProtocol each : enabled.stream().sorted(builtInFirst).toList()) {
            try {
                Protocol protocol = each.module().start(context.forProtocol(each.name()), each.settings());
                started.add(new RunningProtocol(each, protocol, protocol.grpcEndpoints()));
            } catch (IOException e) {
                closeAll(started);
                context.close();
                throw new MemberStartException(
                        "protocol " + each.name() + " cannot start: " + FileErrors.explain(e), e);
            }
            if (!each.module().isBuiltIn()) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "event=protocol_started protocol={0} listen={1}",
                        each.name(),
                        each.listenUrls());
            }
        }
        var protocols = new RunningProtocols(context, List.copyOf(started));
        try {
            protocols.checkRoutes();
        } catch (MemberStartException e) {
            protocols.close();
            throw e;
        }
        return protocols;
    }

    /// Checks that every gRPC method declares a permission, and that the gateway hides no HTTP
    /// route. The gateway receives every request whose first path segment is one of its own, so a
    /// route below such a segment could never be reached.
    private void checkRoutes() throws MemberStartException {
        Set<String> declared = protocols()
                .flatMap(each -> each.requestAccess().keySet().stream())
                .collect(Collectors.toSet());
        for (ServerServiceDefinition service : allServices()) {
            for (var method : service.getServiceDescriptor().getMethods()) {
                if (!declared.contains(method.getFullMethodName())) {
                    throw new MemberStartException("the method " + method.getFullMethodName()
                            + " declares no permission: add it to requestAccess() of its protocol");
                }
            }
        }
        for (RunningProtocol each : all) {
            for (HttpRoute route : each.protocol().httpRoutes()) {
                if (gateway.isResponsibleFor(route.path())) {
                    throw new MemberStartException("protocol " + each.name() + " cannot start: its path " + route.path()
                            + " is below a path of JSON routes; give it one with another first part");
                }
            }
        }
    }

    /// Wraps gRPC services with the interceptors that handle errors and count each call towards its
    /// user's usage.
    List<ServerServiceDefinition> metered(String protocol, List<ServerServiceDefinition> plain) {
        var usage = new UsageInterceptor(protocol, context.userMeters(), context.timers());
        return plain.stream()
                .map(service -> ServerInterceptors.intercept(service, new ErrorInterceptor(), usage))
                .toList();
    }

    ProtocolTraffic traffic() {
        return traffic;
    }

    private Stream<Protocol> protocols() {
        return all.stream().map(RunningProtocol::protocol);
    }

    List<RunningProtocol> all() {
        return all;
    }

    /// Returns the gRPC services that the protocols offer on the client port.
    List<ServerServiceDefinition> services() {
        return services;
    }

    /// Returns the gRPC services of all ports, including the protocols' own ports.
    List<ServerServiceDefinition> allServices() {
        return Stream.concat(
                        services.stream(),
                        all.stream()
                                .flatMap(protocol -> protocol.grpcEndpoints().stream())
                                .flatMap(endpoint -> endpoint.services().stream()))
                .toList();
    }

    /// Returns the gateway that serves the client port's gRPC services as JSON over HTTP/1.1.
    JsonGateway gateway() {
        return gateway;
    }

    /// Returns a router for the protocols' HTTP routes on the client port. Longer paths come first,
    /// because the first matching route wins.
    HttpRouter<HttpRoute> httpRouter() {
        return new HttpRouter<>(protocols()
                .flatMap(protocol -> protocol.httpRoutes().stream())
                .sorted(Comparator.comparingInt(
                        (HttpRoute route) -> -route.path().length()))
                .toList());
    }

    public ProtocolContext context() {
        return context;
    }

    /// Returns the routes of all protocols. A protocol's HTTP routes are listed in the order in
    /// which they are matched.
    List<DeclaredRoute> declaredRoutes() {
        List<DeclaredRoute> routes = new ArrayList<>();
        for (RunningProtocol each : all) {
            Protocol protocol = each.protocol();
            protocol.requestAccess()
                    .forEach((name, access) -> routes.add(new DeclaredRoute(each.name(), name, access)));
            protocol.httpEndpoints()
                    .forEach(endpoint -> endpoint.routes().forEach(route -> routes.add(route.declaredBy(each.name()))));
            protocol.httpRoutes().forEach(route -> routes.add(route.declaredBy(each.name())));
        }
        return routes;
    }

    List<MetricsSource> metrics() {
        return Stream.<MetricsSource>concat(
                        Stream.<MetricsSource>of(
                                traffic,
                                context.waitingCalls(),
                                context::writeAnonymousAccess,
                                new UserMetrics(context.userMeters(), this::oldBytesOfAccount)),
                        protocols())
                .toList();
    }

    private long oldBytesOfAccount(long account) {
        return context.member().store().usage().oldBytesOfAccount(account);
    }

    /// Returns the recent activity of the member as JSON, or `{}` if no protocol reports any.
    String activityJson() {
        return protocols()
                .filter(ActivitySource.class::isInstance)
                .map(protocol -> ((ActivitySource) protocol).activityJson())
                .findFirst()
                .orElse("{}");
    }

    /// Asks clients to switch to another member. Call this method before their connections are
    /// closed.
    public void drain() {
        protocols().forEach(Protocol::deregister);
        context.drain();
        protocols().forEach(Protocol::drain);
    }

    /// Closes the protocols in the reverse order of their start. Their ports must have been closed
    /// already.
    @Override
    public void close() {
        gateway.close();
        closeAll(all);
        context.close();
    }

    private static void closeAll(List<RunningProtocol> started) {
        started.reversed().forEach(each -> each.protocol().close());
    }
}
