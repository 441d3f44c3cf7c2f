package io.althing.tasks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.tasks.Programs.Counter;
import io.althing.tasks.error.OwnerDiedException;
import io.ray.api.ActorHandle;
import io.ray.api.ObjectRef;
import io.ray.api.Ray;
import io.ray.api.exception.RayTaskException;
import io.ray.api.exception.RayWorkerException;
import io.ray.api.exception.UnreconstructableException;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What only real worker processes can show: deaths, heaps and class paths.
@Timeout(180)
@Tag("extended")
class ProcessesTest {
    @AfterEach
    void stop() {
        Ray.shutdown();
    }

    @Test
    void aDeadWorkerFailsOnlyItsRunningTaskAndAFullHeapIsNamed() {
        Programs.init("ray.head-args.0", "--num-cpus=1", "ray.job.jvm-options.1", "-Xmx32m");
        assertThatThrownBy(Ray.task(Programs::filled, 64 << 20, 1).remote()::get)
                .isInstanceOf(RayTaskException.class)
                .hasMessageContaining("raise -Xmx");
        Ray.get(IntStream.range(0, 200)
                .mapToObj(i -> Ray.task(Programs::add, i, 1).remote())
                .toList());
        ObjectRef<Integer> before = Ray.task(Programs::add, 1, 1).remote();
        ObjectRef<Integer> halted = Ray.task(Programs::halt).remote();
        ObjectRef<Long> after = Ray.task(Programs::pid).remote();
        assertThatThrownBy(halted::get).isInstanceOf(RayWorkerException.class);
        assertThat(before.get()).isEqualTo(2);
        long pid = after.get();
        Ray.shutdown();
        assertThat(ProcessHandle.of(pid)).isEmpty();
    }

    @Test
    void tasksAreRetriedAndLostObjectsComputedAgain(@TempDir Path directory) throws IOException {
        Programs.init("althing.tasks.max-retries", "1", "ray.head-args.0", "--num-cpus=1");
        assertThat(Ray.task(Programs::haltOnce, directory.resolve("marker").toString())
                        .remote()
                        .get())
                .isEqualTo("second try");
        ObjectRef<byte[]> computed = Ray.task(
                        Programs::incremented,
                        Ray.task(Programs::filled, 200_000, 1).remote())
                .remote();
        ObjectRef<byte[]> put = Ray.put(new byte[200_000]);
        Ray.wait(List.of(computed));
        try (Stream<Path> files =
                Files.list(Path.of(Ray.getRuntimeContext().getAllNodeInfo().get(0).objectStoreSocketName))) {
            assertThat(files.filter(file -> file.toFile().delete()).count()).isEqualTo(3);
        }
        assertThat(computed.get()).isEqualTo(Programs.filled(200_000, 2));
        assertThatThrownBy(put::get).isInstanceOf(UnreconstructableException.class);
    }

    @Test
    void aKilledOwnerGivesATypedErrorAndItsActorRestarts() {
        Programs.init();
        ActorHandle<Counter> owner = Ray.actor(Counter::new, 0)
                .setMaxRestarts(1)
                .setMaxTaskRetries(1)
                .remote();
        ObjectRef<String> inside =
                owner.task(Counter::putInside, "text").remote().get().get(0);
        ProcessHandle process =
                ProcessHandle.of(owner.task(Counter::pid).remote().get()).orElseThrow();
        process.destroyForcibly();
        process.onExit().join();
        assertThatThrownBy(inside::get).isInstanceOf(OwnerDiedException.class);
        assertThat(owner.task(Counter::pid).remote().get()).isNotEqualTo(process.pid());
    }

    @Test
    void aTaskGetsAnObjectFromAListOfReferences() {
        Programs.init("ray.head-args.0", "--num-cpus=1");
        List<ObjectRef<Integer>> refs = List.of(Ray.put(3), Ray.put(4));
        assertThat(Ray.task(Programs::first, refs).remote().get()).isEqualTo(3);
    }

    @Test
    void aWorkerLoadsClassesOnlyFromThePathOfTheJob(@TempDir Path directory) {
        Programs.init("ray.job.code-search-path", directory.toString());
        assertThatThrownBy(Ray.task(Programs::add, 1, 1).remote()::get)
                .isInstanceOf(RayTaskException.class)
                .hasMessageContaining("io.althing.tasks.Programs is not in the job's path");
        assertThatThrownBy(Ray.task(System::lineSeparator).remote()::get)
                .hasMessageContaining("java.lang.System is not in the job's path");
    }

    @Test
    void workersAndObjectsEndWithAKilledDriver() throws IOException {
        Process driver = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ProcessesTest.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = driver.inputReader(UTF_8)) {
            Path objects = Path.of(output.readLine());
            assertThat(objects).isNotEmptyDirectory();
            driver.toHandle().destroyForcibly();
            // The workers share the driver's output, so it ends when the last of them has.
            assertThat(output.readLine()).isNull();
            Programs.collectUntil(() -> !Files.exists(objects));
        } finally {
            driver.destroyForcibly();
        }
    }

    @Test
    @Tag("thorough")
    void aDriverWithLittleLiveDataKeepsASmallHeap() throws IOException {
        // These are the JVM's defaults on a machine with 16 GiB.
        Process driver = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseG1GC",
                        "-Xmx4g",
                        "-XX:InitialHeapSize=256m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        BusyDriver.class.getName())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = driver.inputReader(UTF_8)) {
            long usedMebibytes = Long.parseLong(output.readLine());
            // It is about 160 MiB. Without HeapRelief it is more than 700.
            assertThat(usedMebibytes).isLessThan(400);
        } finally {
            driver.destroyForcibly();
        }
    }

    /// The driver that is killed.
    public static void main(String[] arguments) throws IOException {
        Programs.init();
        ObjectRef<byte[]> large = Ray.task(Programs::filled, 200_000, 1).remote();
        large.get();
        System.out.println(Ray.getRuntimeContext().getAllNodeInfo().get(0).objectStoreSocketName);
        System.in.read();
        Reference.reachabilityFence(large);
    }
}
