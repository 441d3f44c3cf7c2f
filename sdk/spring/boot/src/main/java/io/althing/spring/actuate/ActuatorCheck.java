package io.althing.spring.actuate;

import io.althing.client.Althing;
import io.althing.client.coordination.Session;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.AlthingException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import io.althing.client.rpc.MemberHealth;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Checks the cluster with a linearizable read, which needs a majority. It reports "down" only when
/// there was no response for the grace period: an election or the replacement of a member is no
/// reason to take an application out of service.
public final class ActuatorCheck {
    /// The result of a check, for the health indicators of Spring Boot 3 and 4.
    public record Report(boolean isUp, Map<String, Object> details) {}

    private final Althing althing;
    private final Duration timeout;
    private final Duration grace;
    private volatile @Nullable Long answeredNanos;

    /// Creates the check.
    ///
    /// @param timeout how long one check waits for a response
    /// @param grace how long the cluster may fail to respond before the status is down
    public ActuatorCheck(Althing althing, Duration timeout, Duration grace) {
        this.althing = althing;
        this.timeout = timeout;
        this.grace = grace;
    }

    public Report check() {
        Map<String, Object> details = new LinkedHashMap<>();
        Optional<String> failure = ask();
        if (failure.isEmpty()) {
            answeredNanos = System.nanoTime();
        }
        boolean isUp = failure.isEmpty() || isInGrace(details);
        failure.ifPresent(text -> details.put("failure", text));
        details.put("members", members());
        althing.sessions().current().ifPresent(session -> details.put("session", session(session)));
        return new Report(isUp, details);
    }

    private boolean isInGrace(Map<String, Object> details) {
        Long last = answeredNanos;
        Duration silent = last == null ? null : Duration.ofNanos(System.nanoTime() - last);
        if (silent == null || silent.compareTo(grace) >= 0) {
            return false;
        }
        details.put("downIn", grace.minus(silent).toMillis() + " ms");
        return true;
    }

    private Optional<String> ask() {
        Get nothing = Get.key(Bytes.of("\0")).countOnly();
        try {
            // Waits longer than the request, whose own timeout has a more precise message.
            althing.kv().withTimeout(timeout).get(nothing).await(timeout.multipliedBy(2));
            return Optional.empty();
        } catch (AccessDeniedException e) {
            // The cluster has responded, even though it denied access.
            return Optional.empty();
        } catch (TimeoutException e) {
            return Optional.of("no response within " + timeout);
        } catch (AlthingException e) {
            return Optional.of(e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private Map<String, String> members() {
        Map<String, String> members = new LinkedHashMap<>();
        for (MemberHealth each : althing.members()) {
            members.put(each.endpoint().toString(), describe(each));
        }
        return members;
    }

    private static String describe(MemberHealth member) {
        if (member.failuresInRow() == 0) {
            return member.isPreferred() ? "preferred" : "standby";
        }
        return member.failuresInRow() + " failures: " + member.lastFailure().orElse("unknown");
    }

    private static Map<String, Object> session(Session session) {
        return Map.of(
                "id", Long.toHexString(session.id()),
                "ttl", session.ttl().toSeconds() + " s",
                "safeFor", session.remaining().toMillis() + " ms");
    }
}
