package io.althing.example.demo.scene;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/// The shop's web processes are replaced by a new version again and again. No request may fail.
public final class RolloutScene extends Scene {
    /// So many responses of a version in a row show that it has replaced the last one.
    private static final int RESPONSES_PER_VERSION = 50;

    /// A Deployment behind a Service.
    public interface WebTier {
        void deploy(int version) throws Exception;

        /// Returns the version that has responded. It does not repeat a request.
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

    /// The last version must arrive.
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
