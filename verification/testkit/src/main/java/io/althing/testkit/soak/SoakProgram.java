package io.althing.testkit.soak;

import io.althing.testkit.process.Polling;
import java.time.Duration;
import org.opentest4j.TestAbortedException;

/// Runs some [SoakClient]s, each on its own thread, until this process or its parent is stopped.
/// The arguments are the names of their classes.
public final class SoakProgram {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private SoakProgram() {}

    public static void main(String[] classNames) throws ReflectiveOperationException {
        for (String className : classNames) {
            var client = Class.forName(className)
                    .asSubclass(SoakClient.class)
                    .getConstructor()
                    .newInstance();
            Thread.ofPlatform().daemon().name(className).start(() -> repeat(client, SoakClient.nameOf(className)));
        }
        ProcessHandle.current().parent().orElseThrow().onExit().join();
        // Some libraries have threads that would keep the JVM alive.
        Runtime.getRuntime().halt(1);
    }

    private static void repeat(SoakClient client, String name) {
        while (true) {
            var session = new SoakSession(name);
            try {
                client.run(session);
            } catch (TestAbortedException e) {
                // A program that the client needs is not installed.
                session.record("skipped", e);
                return;
            } catch (Exception | AssertionError | LinkageError e) {
                session.record("failed", e);
                Polling.pauseUntil(System.nanoTime() + PAUSE.toNanos());
            }
        }
    }
}
