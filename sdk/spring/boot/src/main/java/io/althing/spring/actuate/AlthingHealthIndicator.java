package io.althing.spring.actuate;

import io.althing.client.Althing;
import java.time.Duration;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/// [ActuatorCheck] for the actuator of Spring Boot 4.
public final class AlthingHealthIndicator extends AbstractHealthIndicator {
    private final ActuatorCheck health;

    /// @param timeout longest wait for a response
    /// @param grace how long responses may be missing before health is down
    public AlthingHealthIndicator(Althing althing, Duration timeout, Duration grace) {
        super("the cluster could not be reached");
        this.health = new ActuatorCheck(althing, timeout, grace);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        ActuatorCheck.Report report = health.check();
        (report.isUp() ? builder.up() : builder.down()).withDetails(report.details());
    }
}
