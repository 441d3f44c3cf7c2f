package io.althing.bench.subscription;

import io.althing.client.Althing;
import io.althing.client.discovery.InstanceOptions;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// A process that registers instances and runs until it is killed.
public final class InstanceHolder {
    /// The prefix of the ids of the instances that this process registers.
    static final String ID = "held-";

    private InstanceHolder() {}

    static String service(int instance, int services) {
        return "service-" + instance % services;
    }

    static Process start(List<String> endpoints, int services, int instances, Duration ttl) throws IOException {
        return ChildProgram.java(
                        InstanceHolder.class,
                        String.join(",", endpoints),
                        Integer.toString(services),
                        Integer.toString(instances),
                        ttl.toString())
                .jvmOptions(
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-XX:+UseSerialGC")
                .inheritErrors()
                .startPiped();
    }

    /// Registers the instances, and waits until the process is killed.
    ///
    /// @param arguments the endpoints, the number of services, the number of instances, and the TTL
    public static void main(String[] arguments) {
        int services = Integer.parseInt(arguments[1]);
        int instances = Integer.parseInt(arguments[2]);
        try (Althing althing = Althing.connect(arguments[0].split(",", -1))) {
            for (int i = 0; i < instances; i++) {
                althing.services()
                        .register(InstanceOptions.of(service(i, services), "10.0.0.1", 1)
                                .id(ID + i)
                                .ttl(Duration.parse(arguments[3])));
            }
            while (true) {
                LockSupport.park();
            }
        }
    }
}
