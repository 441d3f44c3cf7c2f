package io.althing.client.discovery;

import io.althing.api.v1.ListInstancesRequest;
import io.althing.api.v1.ListServicesRequest;
import io.althing.api.v1.ListedService;
import io.althing.api.v1.ServicesGrpc;
import io.althing.client.error.AlthingException;
import io.althing.client.lease.Leases;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;

/// Registers instances of services, and finds those of others.
///
/// ```java
/// Registration registration =
///         althing.services().register(InstanceOptions.of("orders", "10.0.0.7", 8080));
///
/// ServiceView payments = althing.services().subscribe("payments");
/// ServiceInstance instance = payments.pick();
/// ```
public final class Services implements AutoCloseable {
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    private final Rpc rpc;
    private final Leases leases;
    private final Set<Registration> registrations = ConcurrentHashMap.newKeySet();
    private final Set<ServiceView> views = ConcurrentHashMap.newKeySet();

    public Services(Rpc rpc, Leases leases) {
        this.rpc = rpc;
        this.leases = leases;
    }

    /// Registers an instance and keeps it registered until it is closed. Returns at once; if the
    /// cluster cannot be reached, the client keeps trying. [Registration#started()] waits for the
    /// result.
    public Registration register(InstanceOptions instance) {
        Registration registration = new Registration(rpc.atLeader(), leases, instance, registrations::remove);
        registrations.add(registration);
        registration.begin();
        return registration;
    }

    /// Subscribes with [SubscriptionOptions#defaults()].
    public ServiceView subscribe(String service) {
        return subscribe(service, SubscriptionOptions.defaults());
    }

    /// Keeps the instances of a service up to date in this process until the view is closed.
    /// Returns at once. One view per service is enough for a program.
    public ServiceView subscribe(String service, SubscriptionOptions options) {
        if (service.isEmpty()) {
            throw new IllegalArgumentException("a subscription needs the name of a service");
        }
        ServiceView view = new ServiceView(rpc, service, options, views::remove);
        views.add(view);
        return view.start();
    }

    /// Returns the names of all services that this client may read.
    public Answer<List<String>> names() {
        return rpc.read(
                ServicesGrpc.getListMethod(),
                ListServicesRequest.getDefaultInstance(),
                answer -> answer.getServicesList().stream()
                        .map(ListedService::getName)
                        .toList());
    }

    /// Reads the instances of a service once, whatever their state. To call them, use [#subscribe].
    public Answer<List<ServiceInstance>> instances(String service) {
        ListInstancesRequest request =
                ListInstancesRequest.newBuilder().setService(service).build();
        return rpc.read(
                ServicesGrpc.getListInstancesMethod(),
                request,
                answer -> answer.getInstancesList().stream()
                        .map(ServiceInstance::of)
                        .toList());
    }

    /// Removes the registered instances and ends the subscriptions of this client.
    @Override
    public void close() {
        views.forEach(ServiceView::close);
        List<Answer<Long>> ended = registrations.stream()
                .map(Registration::end)
                .filter(Objects::nonNull)
                .toList();
        for (Answer<Long> each : ended) {
            try {
                each.await(CLOSE_WAIT);
            } catch (AlthingException | TimeoutException e) {
                // The instance will be removed when its lease expires.
            }
        }
    }
}
