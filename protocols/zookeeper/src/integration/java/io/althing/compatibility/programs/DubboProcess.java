package io.althing.compatibility.programs;

import io.althing.testkit.FreePorts;
import java.io.IOException;
import org.apache.dubbo.config.ApplicationConfig;
import org.apache.dubbo.config.ProtocolConfig;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.RegistryConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.config.bootstrap.DubboBootstrap;
import org.apache.dubbo.rpc.model.FrameworkModel;

/// An application with Dubbo that shares nothing with others but the registry.
final class DubboProcess implements AutoCloseable {
    /// A remote service.
    public interface Greeting {
        String greet(String name);
    }

    /// The default of one second is too short for a first call on a busy machine.
    private static final int CALL_MILLIS_MAX = 60_000;

    static {
        // Without a preference, Dubbo loads its adapter for each library, also for those that are missing.
        System.setProperty("dubbo.json-framework.prefer", "fastjson2");
    }

    private final FrameworkModel framework = new FrameworkModel();
    private final DubboBootstrap application;

    /// @param zookeeper the address of the registry
    DubboProcess(String name, String zookeeper) {
        ApplicationConfig settings = new ApplicationConfig(name);
        settings.setQosEnable(false);
        // Otherwise a run finds the providers of an earlier one in ~/.dubbo.
        settings.setEnableFileCache(false);
        RegistryConfig registry = new RegistryConfig("zookeeper://" + zookeeper);
        application = DubboBootstrap.getInstance(framework.newApplication())
                .application(settings)
                .registry(registry);
    }

    void provide(Greeting greeting) throws IOException {
        ServiceConfig<Greeting> service = new ServiceConfig<>();
        service.setInterface(Greeting.class);
        service.setRef(greeting);
        // Left to itself, Dubbo tries 20880 first, also when another run is about to bind it.
        ProtocolConfig protocol = new ProtocolConfig("dubbo", FreePorts.take(1).getFirst());
        application.protocol(protocol).service(service).start();
    }

    /// Waits until the registry has a provider.
    Greeting greeting() {
        ReferenceConfig<Greeting> reference = new ReferenceConfig<>();
        reference.setInterface(Greeting.class);
        reference.setTimeout(CALL_MILLIS_MAX);
        application.reference(reference).start();
        return application.getCache().get(reference);
    }

    @Override
    public void close() {
        application.stop();
        framework.destroy();
    }
}
