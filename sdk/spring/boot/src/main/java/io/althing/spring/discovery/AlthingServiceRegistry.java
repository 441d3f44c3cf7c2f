package io.althing.spring.discovery;

import io.althing.client.discovery.Registration;
import io.althing.client.discovery.ServiceInstance;
import io.althing.client.discovery.Services;
import io.althing.client.error.AlthingException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/// Registers instances, and drains them before it removes them. It never delays the start of the
/// application: while the cluster cannot be reached, the client keeps trying.
public final class AlthingServiceRegistry implements ServiceRegistry<AlthingRegistration> {
    private static final System.Logger LOG = System.getLogger(AlthingServiceRegistry.class.getName());

    /// The status in Spring's terms for an instance that operators have taken out of use.
    private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

    private final Services services;
    private final Duration drainTimeout;
    private final Map<String, Registration> registrations = new ConcurrentHashMap<>();

    /// Creates the registry.
    ///
    /// @param drainTimeout how long deregistration waits for callers to stop using an instance;
    ///     zero to skip the drain
    public AlthingServiceRegistry(Services services, Duration drainTimeout) {
        this.services = services;
        this.drainTimeout = drainTimeout;
    }

    @Override
    public void register(@Nullable AlthingRegistration instance) {
        if (instance == null) {
            return;
        }
        Registration registration = services.register(instance.options());
        registration
                .started()
                .onAnswer(
                        started -> LOG.log(System.Logger.Level.INFO, "registered " + started),
                        failure -> LOG.log(System.Logger.Level.ERROR, "cannot register " + registration, failure));
        Registration replaced = registrations.put(instance.getInstanceId(), registration);
        if (replaced != null) {
            replaced.close();
        }
    }

    @Override
    public void deregister(@Nullable AlthingRegistration instance) {
        Registration registration = instance == null ? null : registrations.remove(instance.getInstanceId());
        if (registration == null) {
            return;
        }
        if (registration.mayBeRegistered() && !drainTimeout.isZero()) {
            drain(registration);
        }
        registration.close();
    }

    private void drain(Registration registration) {
        try {
            registration.started().await(drainTimeout);
            boolean isConfirmed = registration.drain(drainTimeout).await();
            if (!isConfirmed) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "not all callers of " + registration + " have confirmed within " + drainTimeout
                                + " that it stops");
            }
        } catch (AlthingException | TimeoutException e) {
            LOG.log(System.Logger.Level.WARNING, "cannot tell the callers of " + registration + " that it stops", e);
        }
    }

    /// Does nothing, because closing the client deregisters the remaining instances.
    @Override
    public void close() {}

    /// Sets the state of a registered instance.
    ///
    /// @param status `UP`, `DOWN`, `STARTING`, `DRAINING`, or `OUT_OF_SERVICE`, which means `DOWN`
    @Override
    public void setStatus(AlthingRegistration instance, String status) {
        Registration registration = registrations.get(instance.getInstanceId());
        if (registration != null) {
            String name = status.toUpperCase(Locale.ROOT);
            ServiceInstance.State state =
                    name.equals(OUT_OF_SERVICE) ? ServiceInstance.State.DOWN : ServiceInstance.State.valueOf(name);
            registration.setState(state).await();
        }
    }

    /// Returns the state as text; `UNKNOWN` if the instance is not registered here.
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // As the interface has it.
    public <T> T getStatus(AlthingRegistration instance) {
        Registration registration = registrations.get(instance.getInstanceId());
        return (T) (registration == null ? "UNKNOWN" : registration.state().name());
    }
}
