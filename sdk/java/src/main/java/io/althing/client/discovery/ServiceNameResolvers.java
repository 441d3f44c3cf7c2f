package io.althing.client.discovery;

import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Lets gRPC channels find services. A target such as `althing:///orders` resolves to the instances
/// of the service `orders`, and calls go to them round-robin:
///
/// ```java
/// ServiceNameResolvers.install(althing.services());
/// ManagedChannel channel = Grpc.newChannelBuilder("althing:///orders", credentials).build();
/// ```
///
/// A channel is updated as soon as the cluster sends a change, and keeps the last instances while
/// the cluster cannot be reached. Weights and zones are ignored.
public final class ServiceNameResolvers extends NameResolverProvider implements AutoCloseable {
    private static final String SCHEME = "althing";

    /// This priority is lower than that of the DNS resolver, so DNS stays the default for targets
    /// without a scheme.
    private static final int PRIORITY = 4;

    private static final Map<String, ?> ROUND_ROBIN =
            Map.of("loadBalancingConfig", List.of(Map.of("round_robin", Map.of())));

    private final Services services;

    private ServiceNameResolvers(Services services) {
        this.services = services;
    }

    /// Lets all channels of this process resolve services with this client, until the result is
    /// closed.
    public static ServiceNameResolvers install(Services services) {
        ServiceNameResolvers resolvers = new ServiceNameResolvers(services);
        NameResolverRegistry.getDefaultRegistry().register(resolvers);
        return resolvers;
    }

    /// Unregisters the resolver. Existing channels keep working.
    @Override
    public void close() {
        NameResolverRegistry.getDefaultRegistry().deregister(this);
    }

    @Override
    public String getDefaultScheme() {
        return SCHEME;
    }

    @Override
    protected boolean isAvailable() {
        return true;
    }

    @Override
    protected int priority() {
        return PRIORITY;
    }

    @Override
    public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
        if (!SCHEME.equals(target.getScheme())) {
            return null;
        }
        String path = target.getPath();
        if (path == null || path.length() < 2) {
            throw new IllegalArgumentException("'" + target + "' names no service; write althing:///SERVICE");
        }
        return new Resolver(path.substring(1), args);
    }

    private final class Resolver extends NameResolver {
        private final String service;
        private final Args args;
        private @Nullable ServiceView view;

        Resolver(String service, Args args) {
            this.service = service;
            this.args = args;
        }

        @Override
        public String getServiceAuthority() {
            return service;
        }

        @Override
        public void start(Listener2 listener) {
            ServiceView opened = services.subscribe(service);
            view = opened;
            opened.onChange(instances -> {
                // Until the cluster responds, an empty list only means that no snapshot was found.
                if (!instances.isEmpty() || opened.started().isDone()) {
                    resolved(instances, listener);
                }
            });
            opened.started()
                    .onAnswer(
                            started -> {},
                            failure -> listener.onError(Status.UNAVAILABLE
                                    .withDescription("cannot find the service " + service)
                                    .withCause(failure)));
        }

        private void resolved(List<ServiceInstance> instances, Listener2 listener) {
            List<EquivalentAddressGroup> addresses = instances.stream()
                    .map(each -> new EquivalentAddressGroup(new InetSocketAddress(each.host(), each.port())))
                    .toList();
            listener.onResult(ResolutionResult.newBuilder()
                    .setAddressesOrError(StatusOr.fromValue(addresses))
                    .setAttributes(Attributes.EMPTY)
                    .setServiceConfig(args.getServiceConfigParser().parseServiceConfig(ROUND_ROBIN))
                    .build());
        }

        @Override
        public void shutdown() {
            ServiceView opened = view;
            if (opened != null) {
                opened.close();
            }
        }
    }
}
