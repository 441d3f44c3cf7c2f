package io.althing.cli.migrate.services;

import io.althing.cli.migrate.engine.FollowerHost;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.Waits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;

/// The settings of one live migration of services. Such a migration registers a *copy* of each
/// instance of one registry in the other registry, so that callers on both sides find all
/// instances. It renews the copies regularly, and marks them with metadata.
///
/// @param mark the value of [#MARK] in the copies of this migration
/// @param prefix the beginning of the names of the services that are copied
/// @param keep how long a copy outlives its last renewal
record BridgeScope(String mark, String prefix, Duration keep) {
    /// The name of the metadata that every copy has.
    static final String MARK = "althing-migration";

    static final String OTHER_COPIES = "the copies of other migrations are not copied again";

    /// The maximum number of instances on one side, including copies.
    static final int INSTANCES_MAX = 100_000;

    private static final int READABLE_LENGTH_MAX = 100;

    /// The service `consul` lists the servers of its own side, so it is never copied.
    boolean includes(String service) {
        return service.startsWith(prefix) && !service.equals("consul");
    }

    /// Returns the id for the copy of an instance.
    ///
    /// @param name how people know the instance; it need not be unique
    /// @param identity what distinguishes the instance from others with that name
    String copyId(String name, String identity) {
        String readable = name.replaceAll("[^A-Za-z0-9_.:-]", "-");
        UUID hash = UUID.nameUUIDFromBytes((mark + "\n" + name + "\n" + identity).getBytes(StandardCharsets.UTF_8));
        return readable.substring(0, Math.min(readable.length(), READABLE_LENGTH_MAX)) + "-copy-"
                + Long.toHexString(hash.getMostSignificantBits());
    }

    /// Reads services concurrently, and stops if they have too many instances.
    static <S> List<Registration> readAll(Collection<S> services, Waits.Task<S, List<Registration>> reader)
            throws IOException {
        List<Registration> all = new ArrayList<>();
        for (List<S> part : Items.split(List.copyOf(services), 4 * FollowerHost.TASKS_MAX)) {
            Waits.each(part, FollowerHost.TASKS_MAX, reader).forEach(all::addAll);
            requireFew(all.size());
        }
        return all;
    }

    static void requireFew(int instances) throws IOException {
        if (instances > INSTANCES_MAX) {
            throw new IOException("a registry has more than " + INSTANCES_MAX
                    + " instances: divide its services among several migrations with --prefix and --name");
        }
    }
}
