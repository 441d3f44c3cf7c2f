package io.althing.protocol.apollo;

import io.althing.feature.config.service.ConfigAccess;
import io.althing.feature.config.service.SentReleases;
import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.address.Addresses;
import io.althing.platform.authentication.TokenCallers;
import io.althing.platform.endpoint.HttpEndpoint;
import io.althing.platform.metrics.PrometheusText;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.protocol.apollo.client.AccessKeys;
import io.althing.protocol.apollo.client.ConfigRoutes;
import io.althing.protocol.apollo.client.NotificationRoutes;
import io.althing.protocol.apollo.client.ServiceRoutes;
import io.althing.protocol.apollo.http.ApolloApi;
import io.althing.protocol.apollo.http.ApolloMetrics;
import io.althing.protocol.apollo.http.ApolloRoute;
import io.althing.protocol.apollo.http.Namespaces;
import io.althing.protocol.apollo.openapi.OpenApi;
import java.util.List;
import java.util.stream.Stream;

/// The running Apollo protocol of one member. It assembles the HTTP routes for applications and for
/// scripts.
final class ApolloProtocol implements Protocol {
    private final int requestBytesMax;
    private final ApolloMetrics metrics = new ApolloMetrics();
    private final ApolloApi api;

    ApolloProtocol(ProtocolContext context, ProtocolSettings settings) {
        this.requestBytesMax = context.options().requestBytesMax();
        var access = new ConfigAccess(context);
        var namespaces = new Namespaces(
                settings.get(ApolloProtocolModule.ORGANISATION), settings.get(ApolloProtocolModule.ENVIRONMENT));
        var authentication = context.authentication("apollo");
        var accessKeys =
                new AccessKeys(context, authentication, context.member().majorityClock(), namespaces);
        var notifications = new NotificationRoutes(
                context, access, accessKeys, namespaces, settings.get(ApolloProtocolModule.NOTIFICATION_TIMEOUT));
        var sentReleases = SentReleases.of(context);
        var callers = new TokenCallers(context.member(), authentication);
        List<ApolloRoute> routes = Stream.of(
                        new ServiceRoutes(
                                        context.member(),
                                        Addresses.of(context).port("apollo"),
                                        settings.get(ApolloProtocolModule.SERVICE_ADDRESSES))
                                .all(),
                        new ConfigRoutes(access, accessKeys, namespaces, sentReleases).all(),
                        notifications.all(),
                        new OpenApi(context.member(), context.cacheFirstReads(), access, namespaces, callers)
                                .routes(context))
                .flatMap(List::stream)
                .toList();
        this.api = new ApolloApi(context.responseMemory(), metrics, routes);
    }

    @Override
    public boolean isParallel() {
        return true;
    }

    @Override
    public List<HttpEndpoint> httpEndpoints() {
        return List.of(new HttpEndpoint(ApolloProtocolModule.LISTEN_URLS, requestBytesMax, api::accept, api.routes()));
    }

    @Override
    public void writeMetrics(PrometheusText out) {
        metrics.write(out);
    }
}
