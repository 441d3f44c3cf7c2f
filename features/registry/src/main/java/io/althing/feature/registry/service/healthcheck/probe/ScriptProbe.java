package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.feature.registry.state.model.Health;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Runs a program without a shell and evaluates its exit code: 0 is passing, 1 is a warning, and
/// all others are critical.
final class ScriptProbe {
    private static final Duration OUTPUT_WAIT_MAX = Duration.ofSeconds(1);

    private ScriptProbe() {}

    static CheckResult run(List<String> command, Duration timeout, ExecutorService threads)
            throws IOException, InterruptedException, TimeoutException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        var output = new ByteArrayOutputStream();
        try {
            var isRead = new CountDownLatch(1);
            threads.execute(() -> {
                read(process.getInputStream(), output);
                isRead.countDown();
            });
            if (!process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new TimeoutException();
            }
            // Wait only briefly: a process that the script left behind may keep the output open.
            isRead.await(OUTPUT_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
        Health health = switch (process.exitValue()) {
            case 0 -> Health.PASSING;
            case 1 -> Health.WARNING;
            default -> Health.CRITICAL;
        };
        return new CheckResult(health, output.toString(StandardCharsets.UTF_8));
    }

    /// Reads the script's output to its end, because the script would block otherwise. Only the
    /// first 4 KiB are kept.
    private static void read(InputStream in, ByteArrayOutputStream output) {
        byte[] buffer = new byte[CheckResult.OUTPUT_BYTES_MAX];
        try (in) {
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                output.write(buffer, 0, Math.min(count, CheckResult.OUTPUT_BYTES_MAX - output.size()));
            }
        } catch (IOException _) {
            // The process was stopped.
        }
    }
}
