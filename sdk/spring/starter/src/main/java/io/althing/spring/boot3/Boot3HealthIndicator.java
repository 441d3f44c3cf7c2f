package io.althing.spring.boot3;

import io.althing.client.Althing;
import io.althing.spring.actuate.ActuatorCheck;
import java.time.Duration;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/// Reports the result of an [ActuatorCheck] to the actuator of Spring Boot 3.
public final class Boot3HealthIndicator extends AbstractHealthIndicator {
    private final ActuatorCheck health;

    /// Creates the indicator.
    ///
    /// @param timeout how long one check waits for a response
    /// @param grace how long the cluster may fail to respond before the status is down
    public Boot3HealthIndicator(Althing althing, Duration timeout, Duration grace) {
        super("the cluster could not be reached");
        this.health = new ActuatorCheck(althing, timeout, grace);
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        ActuatorCheck.Report report = health.check();
        (report.isUp() ? builder.up() : builder.down()).withDetails(report.details());
    }
}
