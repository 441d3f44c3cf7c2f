package io.althing.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.tasks.wire.Threads;
import io.ray.api.ActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;

/// The functions and actors of the tests.
final class Programs {
    private Programs() {}

    record Point(int x, List<String> tags) {}

    static final class Counter {
        private int value;
        private final CountDownLatch gate = new CountDownLatch(1);

        Counter(int value) {
            if (value < 0) {
                throw new IllegalArgumentException("negative start");
            }
            this.value = value;
        }

        int add(int amount) {
            return value += amount;
        }

        boolean awaitGate() throws InterruptedException {
            gate.await();
            return true;
        }

        boolean openGate() {
            gate.countDown();
            return true;
        }

        long incarnation() {
            return Tasks.incarnation();
        }

        long pid() {
            return Programs.pid();
        }

        List<ObjectRef<String>> putInside(String text) {
            return List.of(Ray.put(text));
        }

        int owned() {
            System.gc();
            return Tasks.ownedObjects();
        }

        int count(List<ObjectRef<Integer>> refs) {
            return refs.size();
        }

        boolean exit() {
            Ray.exitActor();
            return true;
        }
    }

    static Object echo(Object value) {
        return value;
    }

    static int add(int a, int b) {
        return a + b;
    }

    static int fibonacci(int n) {
        return n < 2
                ? n
                : Ray.task(
                                Programs::add,
                                Ray.task(Programs::fibonacci, n - 1).remote(),
                                Ray.task(Programs::fibonacci, n - 2).remote())
                        .remote()
                        .get();
    }

    static int fail() {
        throw new IllegalStateException("on purpose");
    }

    static long pid() {
        return ProcessHandle.current().pid();
    }

    static int halt() {
        Runtime.getRuntime().halt(7);
        return 0;
    }

    static String haltOnce(String marker) throws IOException {
        if (new File(marker).createNewFile()) {
            halt();
        }
        return "second try";
    }

    static byte[] filled(int size, int with) {
        byte[] bytes = new byte[size];
        Arrays.fill(bytes, (byte) with);
        return bytes;
    }

    static byte[] incremented(byte[] bytes) {
        return filled(bytes.length, bytes[0] + 1);
    }

    static int sum(List<ObjectRef<Integer>> refs) {
        return Ray.get(refs).stream().mapToInt(Integer::intValue).sum();
    }

    static boolean awaitGate(ActorHandle<Counter> counter) {
        return counter.task(Counter::awaitGate).remote().get();
    }

    static boolean openGate(ActorHandle<Counter> counter) {
        return counter.task(Counter::openGate).remote().get();
    }

    static int first(List<ObjectRef<Integer>> refs) {
        return refs.get(0).get();
    }

    /// Starts the runtime with properties, given as names and values in turn.
    ///
    /// The job's code is only the folder of the test classes. By default it would be the whole
    /// class path of the tests, which would hide a library that the workers of users lack.
    static void init(String... properties) {
        Properties before = (Properties) System.getProperties().clone();
        System.setProperty("ray.head-args.0", "--num-cpus=2");
        System.setProperty("ray.job.jvm-options.0", "-XX:TieredStopAtLevel=1");
        System.setProperty("ray.job.code-search-path", testClasses().toString());
        for (int i = 0; i < properties.length; i += 2) {
            System.setProperty(properties[i], properties[i + 1]);
        }
        try {
            Ray.init();
        } finally {
            System.getProperties().keySet().retainAll(before.keySet());
        }
    }

    private static Path testClasses() {
        URL location = Programs.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(location.toString()));
    }

    /// Collects garbage until the condition holds. The test's timeout bounds it.
    static void collectUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            assertThat(Thread.interrupted()).as("timed out").isFalse();
            System.gc();
            Threads.pause();
        }
    }
}
