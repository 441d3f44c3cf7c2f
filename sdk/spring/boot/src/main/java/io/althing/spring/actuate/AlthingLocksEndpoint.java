package io.althing.spring.actuate;

import io.althing.client.Althing;
import io.althing.client.coordination.Grant;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/// Shows the locks, semaphore permits and leaderships of this process.
@Endpoint(id = "althinglocks")
public final class AlthingLocksEndpoint {
    private final Althing althing;

    public AlthingLocksEndpoint(Althing althing) {
        this.althing = althing;
    }

    /// Returns what is held now, the longest held first.
    @ReadOperation
    public Held held() {
        List<Lock> locks = althing.locks().held().stream()
                .sorted(Comparator.comparing(Grant::since))
                .map(AlthingLocksEndpoint::lock)
                .toList();
        String session = althing.sessions()
                .current()
                .map(own -> Long.toHexString(own.id()))
                .orElse(null);
        return new Held(session, locks);
    }

    private static Lock lock(Grant grant) {
        return new Lock(
                grant.names(),
                grant.tokens(),
                grant.since(),
                grant.isSafe(),
                grant.remaining().toMillis(),
                Long.toHexString(grant.session().id()));
    }

    /// The endpoint's response, which lists the locks that this process holds.
    ///
    /// @param session the id of the client's default session, in hexadecimal as `./althing ctl`
    ///     shows it; null if no session is open
    public record Held(@Nullable String session, List<Lock> locks) {}

    /// One held grant.
    ///
    /// @param names the names of all resources that were acquired together
    /// @param tokens their fencing tokens, in the same order
    /// @param safe whether the resources are certainly still held
    /// @param safeForMillis how long that stays certain without another heartbeat
    public record Lock(
            List<String> names, List<Long> tokens, Instant since, boolean safe, long safeForMillis, String session) {}
}
