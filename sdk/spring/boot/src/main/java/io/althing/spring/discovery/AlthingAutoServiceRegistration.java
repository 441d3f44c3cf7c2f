package io.althing.spring.discovery;

import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationContext;
import org.springframework.context.SmartLifecycle;

/// Registers the application when its web server has started. On shutdown, it drains and
/// deregisters the instance before the web server stops. Spring Cloud's base class is not used,
/// because its constructors differ between versions 4 and 5.
public final class AlthingAutoServiceRegistration implements AutoServiceRegistration, SmartLifecycle {
    /// Lifecycles start in ascending order and stop in descending order. The web server starts in
    /// the phase `DEFAULT_PHASE - 2048`, and rejects new requests in `DEFAULT_PHASE - 1024`.
    private static final int AROUND_WEB_SERVER = SmartLifecycle.DEFAULT_PHASE - 512;

    /// The property in which Spring Boot publishes the port of the running web server. The
    /// management server uses another property.
    private static final String PORT = "local.server.port";

    private final ApplicationContext context;
    private final AlthingServiceRegistry registry;
    private final List<RegistrationLifecycle<AlthingRegistration>> lifecycles;
    private final IntFunction<AlthingRegistration> instance;
    private final Object configuration;
    private volatile @Nullable AlthingRegistration registration;

    /// Creates the lifecycle bean.
    ///
    /// @param instance creates the registration from the web server's port
    /// @param configuration the object that `InstanceRegisteredEvent` carries
    public AlthingAutoServiceRegistration(
            ApplicationContext context,
            AlthingServiceRegistry registry,
            List<RegistrationLifecycle<AlthingRegistration>> lifecycles,
            IntFunction<AlthingRegistration> instance,
            Object configuration) {
        this.context = context;
        this.registry = registry;
        this.lifecycles = List.copyOf(lifecycles);
        this.instance = instance;
        this.configuration = configuration;
    }

    /// Registers the application, unless it has no web server.
    @Override
    public synchronized void start() {
        int port = context.getEnvironment().getProperty(PORT, Integer.class, 0);
        if (port <= 0 || isRunning()) {
            return;
        }
        AlthingRegistration own = instance.apply(port);
        context.publishEvent(new InstancePreRegisteredEvent(this, own));
        lifecycles.forEach(each -> each.postProcessBeforeStartRegister(own));
        registry.register(own);
        registration = own;
        lifecycles.forEach(each -> each.postProcessAfterStartRegister(own));
        context.publishEvent(new InstanceRegisteredEvent<>(this, configuration));
    }

    @Override
    public synchronized void stop() {
        AlthingRegistration own = registration;
        if (own != null) {
            registration = null;
            lifecycles.forEach(each -> each.postProcessBeforeStopRegister(own));
            registry.deregister(own);
            lifecycles.forEach(each -> each.postProcessAfterStopRegister(own));
        }
    }

    @Override
    public boolean isRunning() {
        return registration != null;
    }

    @Override
    public int getPhase() {
        return AROUND_WEB_SERVER;
    }

    /// Returns the registered instance; null before the start and after the stop.
    public @Nullable AlthingRegistration getRegistration() {
        return registration;
    }
}
