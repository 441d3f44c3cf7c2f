package io.althing.example.demo.scene;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// Repeatedly rolls out a new version of the shop's web processes, and checks that no request
/// fails.
public final class RolloutScene extends Scene {
    /// How many consecutive responses must come from a new version before its rollout counts as
    /// complete.
    private static final int RESPONSES_PER_VERSION = 50;

    /// A Deployment behind a Service.
    public interface WebTier {
        void deploy(int version) throws Exception;

        /// Sends one request without retries, and returns the version that has responded.
        int request() throws IOException;
    }

    private final WebTier web;
    private int deployed;
    private int inRow = RESPONSES_PER_VERSION;
    private volatile int served;
    private final AtomicLong requests = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    public RolloutScene(WebTier web) {
        this.web = web;
    }

    @Override
    public void step() throws Exception {
        if (inRow >= RESPONSES_PER_VERSION) {
            web.deploy(deployed + 1);
            deployed++;
            inRow = 0;
        }
        request();
    }

    private void request() throws IOException {
        try {
            served = web.request();
            inRow = served == deployed ? inRow + 1 : 0;
            requests.incrementAndGet();
        } catch (IOException e) {
            if (requests.get() == 0) {
                throw e;
            }
            failed.incrementAndGet();
            check(false, "a request has failed during the rollout of version " + deployed + ": " + e);
        }
    }

    @Override
    public Duration interval() {
        return Duration.ofMillis(200);
    }

    /// Sends a request, and returns whether the most recently deployed version has responded.
    @Override
    public boolean settle() throws IOException {
        request();
        return inRow > 0;
    }

    @Override
    public String counts() {
        return "version " + served + ", " + requests + " requests, " + failed + " failed";
    }
}
