package io.althing.spring.actuate;

import io.althing.client.Althing;
import java.time.Duration;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/// Reports the result of an [ActuatorCheck] to the actuator of Spring Boot 4.
public final class AlthingHealthIndicator extends AbstractHealthIndicator {
    private final ActuatorCheck health;

    /// Creates the indicator.
    ///
    /// @param timeout how long one check waits for a response
    /// @param grace how long the cluster may fail to respond before the status is down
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
