package io.althing.spring.boot3;

import io.althing.client.Althing;
import io.althing.spring.actuate.ClusterHealth;
import java.time.Duration;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/// [ClusterHealth] for the actuator of Spring Boot 3.
public final class AlthingHealthIndicator extends AbstractHealthIndicator {
    private final ClusterHealth health;

    /// @param timeout longest wait for a response
    /// @param grace how long responses may be missing before health is down
    public AlthingHealthIndicator(Althing althing, Duration timeout, Duration grace) {
        super("the cluster could not be reached");
        this.health = new ClusterHealth(althing, timeout, grace);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        ClusterHealth.Report report = health.check();
        (report.isUp() ? builder.up() : builder.down()).withDetails(report.details());
    }
}
