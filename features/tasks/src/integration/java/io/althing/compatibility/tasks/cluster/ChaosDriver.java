package io.althing.compatibility.tasks.cluster;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.error.AlthingException;
import io.althing.client.tasks.Incarnation;
import io.althing.tasks.Tasks;
import io.ray.api.ActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import io.ray.api.exception.RayException;
import io.ray.api.exception.RayTimeoutException;
import io.ray.api.options.ActorLifetime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// The job of [TaskChaosTest]. It calls tasks and one shared actor in rounds until a file exists, and
/// prints a line for each outcome.
public final class ChaosDriver {
    static final String WRITES = "chaos/";

    private static final long TIMEOUT_MILLIS = 120_000;
    private static final int LARGE_BYTES = 300_000;
    private static final int CALLS = 4;

    private ChaosDriver() {}

    /// Writes to the cluster without end, whatever its node believes.
    public static final class Witness {
        private final Incarnation incarnation = new Incarnation(Tasks.actorId(), Tasks.incarnation());

        private final long bornNanos = System.nanoTime();

        public Witness(String endpoints) {
            Thread.ofPlatform().daemon().start(() -> write(endpoints));
        }

        private void write(String endpoints) {
            Althing althing = Althing.connect(
                    List.of(endpoints.split(",", -1)), AlthingOptions.defaults().lazily());
            for (int count = 0; ; count++) {
                try {
                    althing.changes()
                            .fencedBy(incarnation)
                            .put(WRITES + incarnation.token() + "/" + count, "" + incarnation.token())
                            .commit()
                            .await();
                } catch (AlthingException e) {
                    // The test reads which writes have taken effect.
                }
                pause(100);
            }
        }

        /// All processes of one machine have the same monotonic clock.
        public String stamp() {
            return incarnation.token() + " " + bornNanos + " " + System.nanoTime();
        }
    }

    private static void pause(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }

    public static byte[] fill(Integer value) {
        pause(30);
        byte[] bytes = new byte[LARGE_BYTES];
        Arrays.fill(bytes, value.byteValue());
        return bytes;
    }

    public static long sum(byte[] bytes) {
        long sum = 0;
        for (byte each : bytes) {
            sum += each;
        }
        return sum;
    }

    /// Returns a reference that this worker owns.
    public static List<ObjectRef<byte[]>> own(Integer value) {
        return new ArrayList<>(List.of(Ray.put(fill(value))));
    }

    /// @param arguments the file that ends the job
    public static void main(String[] arguments) {
        Ray.init();
        ActorHandle<Witness> witness = Ray.<ActorHandle<Witness>>getActor("witness")
                .orElseGet(() -> Ray.actor(Witness::new, System.getProperty("ray.address"))
                        .setName("witness")
                        .setLifetime(ActorLifetime.DETACHED)
                        .setMaxRestarts(-1)
                        .remote());
        do {
            round(witness);
        } while (!Files.exists(Path.of(arguments[0])));
        System.out.println("done");
        Ray.shutdown();
    }

    private static void round(ActorHandle<Witness> witness) {
        List<Supplier<String>> outcomes = new ArrayList<>();
        for (int i = 1; i <= CALLS; i++) {
            long expected = (long) i * LARGE_BYTES;
            var chained = Ray.task(
                            ChaosDriver::sum, Ray.task(ChaosDriver::fill, i).remote())
                    .remote();
            var borrowed = Ray.task(ChaosDriver::own, i).remote();
            var stamp = witness.task(Witness::stamp).remote();
            outcomes.add(() -> chained.get(TIMEOUT_MILLIS) == expected ? "result" : "BAD wrong sum");
            outcomes.add(() -> sum(borrowed.get(TIMEOUT_MILLIS).getFirst().get(TIMEOUT_MILLIS)) == expected
                    ? "result"
                    : "BAD wrong object");
            outcomes.add(() -> "acknowledged " + stamp.get(TIMEOUT_MILLIS));
        }
        int results = 0;
        for (Supplier<String> outcome : outcomes) {
            try {
                System.out.println(outcome.get());
                results++;
            } catch (RayTimeoutException e) {
                System.out.println("BAD no end: " + e);
            } catch (RayException e) {
                System.out.println("error " + e.getClass().getSimpleName() + " "
                        + String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            } catch (RuntimeException e) {
                System.out.println("BAD untyped error: " + e);
            }
        }
        System.out.println(results == outcomes.size() ? "whole round" : "round with errors");
        pause(results == 0 ? 500 : 0);
    }
}
