package io.althing.feature.kubernetes.webhook;

import io.althing.node.metrics.LogThrottle;
import io.althing.platform.metrics.PrometheusText;

/// Counts and logs the failures of webhooks with `failurePolicy: Ignore`, because clients never see
/// them. Thread-safe.
public final class IgnoredFailures {
    private static final System.Logger LOG = System.getLogger(IgnoredFailures.class.getName());

    private final LogThrottle throttle = new LogThrottle();
    private long count;

    synchronized void add(String webhook, String cause) {
        count++;
        int suppressed = throttle.admit(webhook, System.nanoTime());
        if (suppressed >= 0) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=kubernetes_webhook_failure_ignored webhook={0} suppressed={1} reason=\"{2}\"",
                    webhook,
                    Integer.toString(suppressed),
                    cause.replace('"', '\'').replaceAll("\\p{Cntrl}", " "));
        }
    }

    public synchronized void writeMetrics(PrometheusText out) {
        out.counter(
                        "althing_kubernetes_ignored_webhook_failures_total",
                        "Failures of admission webhooks after which the write went on, by failurePolicy Ignore.")
                .sample(count);
    }
}
