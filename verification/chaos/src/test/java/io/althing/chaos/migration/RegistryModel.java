package io.althing.chaos.migration;

import io.althing.api.v1.InstanceHealth;
import io.althing.cli.migrate.services.BridgedRegistry;
import io.althing.cli.migrate.services.Registration;
import io.althing.cli.migrate.services.Registration.Description;
import io.althing.cli.migrate.services.Registration.Endpoint;
import io.althing.cli.migrate.services.Registration.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A model of a registry of services. An instance is named by its port, and copies expire.
final class RegistryModel {
    static final Duration KEEP = Duration.ofSeconds(120);

    final SortedMap<Integer, Registration> own = new TreeMap<>();
    boolean isUp = true;

    /// Grows with each restart, which breaks all connections.
    int life;

    private final SortedMap<Integer, Registration> copies = new TreeMap<>();
    private final Map<Integer, Long> renewedNanos = new TreeMap<>();
    private final LongSupplier nanos;

    RegistryModel(LongSupplier nanos) {
        this.nanos = nanos;
    }

    static Registration instance(int port, int weight, Role role) {
        var description = new Description(List.of(), Map.of(), weight, 1, InstanceHealth.PASSING, true);
        return new Registration(new Endpoint("web", "h", port, ""), description, role, "" + port, "");
    }

    /// Returns all that callers find.
    List<Registration> listed() {
        copies.keySet().removeIf(port -> nanos.getAsLong() - renewedNanos.get(port) >= KEEP.toNanos());
        return Stream.concat(own.values().stream(), copies.values().stream()).toList();
    }

    boolean lists(int port) {
        return listed().stream().anyMatch(each -> each.endpoint().port() == port);
    }

    /// Replaces all registrations. Their timers begin again.
    void load(List<Registration> registrations) {
        own.clear();
        copies.clear();
        registrations.forEach(this::add);
    }

    Registration add(Registration registration) {
        (registration.role() == Role.COPY ? copies : own)
                .put(registration.endpoint().port(), registration);
        renewedNanos.put(registration.endpoint().port(), nanos.getAsLong());
        return registration;
    }

    /// Returns one follower's connection to this registry.
    BridgedRegistry connect(SimulatedFollower follower) {
        return new BridgedRegistry() {
            private int knownLife = life;

            private <T> T call(Supplier<T> request) throws IOException {
                T result = follower.send(true, () -> isUp && knownLife == life ? request.get() : null);
                if (result == null) {
                    knownLife = life;
                    throw new IOException("a registry does not respond");
                }
                return result;
            }

            @Override
            public List<Registration> read(BiConsumer<String, String> omissions) throws IOException {
                return call(() -> listed());
            }

            @Override
            public void put(Registration original, @Nullable Registration copy) throws IOException {
                call(() -> add(new Registration(
                        original.endpoint(), original.description(), Role.COPY, original.copyId(), "")));
            }

            @Override
            public boolean renew(Registration copy) throws IOException {
                return call(() -> listed().contains(copy) && add(copy) != null);
            }

            @Override
            public void remove(Registration copy) throws IOException {
                call(() -> copies.remove(copy.endpoint().port()) != null);
            }

            @Override
            public void adopt(Registration persistent) throws IOException {
                call(() -> add(persistent));
            }
        };
    }
}
