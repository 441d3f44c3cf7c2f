package io.althing.tasks.node;

import io.althing.tasks.control.JobSettings;
import io.althing.tasks.wire.RecordCodec;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/// Starts each worker in its own JVM. A worker exits when its standard input closes, so it never
/// outlives its node, even if the node is killed.
///
/// The class path of each worker is the job's code path followed by
/// `runtimePath`.
public record ProcessLauncher(List<String> runtimePath) implements WorkerLauncher {
    /// One class of each jar that a worker needs. `ClassPathsTest` checks that our code needs no
    /// other jar.
    private static final List<String> LIBRARIES = List.of(
            "io.althing.tasks.node.WorkerNode",
            "io.althing.api.mapping.StageFailures",
            "io.ray.api.Ray",
            "com.esotericsoftware.kryo.Kryo",
            "com.esotericsoftware.minlog.Log",
            "com.esotericsoftware.reflectasm.FieldAccess",
            "org.objenesis.Objenesis",
            "javax.xml.bind.DatatypeConverter");

    /// Splits a class path into its entries, and makes each entry absolute.
    public static List<String> entries(String classPath) {
        List<String> entries = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            entries.add(new File(entry).getAbsolutePath());
        }
        return entries;
    }

    /// Returns the jars of the runtime and its libraries, without the rest of this JVM's class
    /// path.
    public static List<String> libraries() {
        List<String> path = new ArrayList<>();
        for (String name : LIBRARIES) {
            try {
                Class<?> type = Class.forName(name, false, ProcessLauncher.class.getClassLoader());
                path.add(Path.of(type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI())
                        .toString());
            } catch (ClassNotFoundException | URISyntaxException e) {
                throw new IllegalStateException(
                        "The class " + name + " is in no jar on the class path. "
                                + "Add the jars that `./althing classpath tasks` prints.",
                        e);
            }
        }
        return path;
    }

    /// Expands a job's code path to a class path. As in Ray, each directory contributes itself and
    /// the jars in it.
    public static List<String> withJars(List<String> codePath) {
        List<String> path = new ArrayList<>();
        for (String entry : codePath) {
            path.add(entry);
            File[] files = new File(entry).listFiles();
            for (File file : new TreeSet<>(files == null ? List.<File>of() : List.of(files))) {
                if (file.getName().endsWith(".jar")) {
                    path.add(file.getPath());
                }
            }
        }
        return path;
    }

    @Override
    public Launched launch(WireMessage.Setup setup, List<String> jvmOptions) throws IOException {
        Set<String> classPath = new LinkedHashSet<>(withJars(setup.job().codePath()));
        classPath.addAll(runtimePath);
        List<String> options = new ArrayList<>(new JobSettings(setup.job().settings()).list("ray.job.jvm-options"));
        options.addAll(jvmOptions);
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:-UsePerfData", "-XX:MinHeapSize=8m", "-XX:InitialRAMPercentage=0.25"));
        if (options.stream().noneMatch(option -> option.startsWith("-XX:+Use") && option.endsWith("GC"))) {
            command.add("-XX:+UseSerialGC");
        }
        command.addAll(options);
        command.addAll(
                List.of("-cp", String.join(File.pathSeparator, classPath), "io.althing.tasks.runtime.WorkerMain"));
        Process process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        byte[] bytes = RecordCodec.encode(setup);
        DataOutputStream input = new DataOutputStream(process.getOutputStream());
        input.writeInt(bytes.length);
        input.write(bytes);
        input.flush();
        // Kill through the handle. Process.destroy would also close the worker's input, and the worker would
        // conclude that its node has died.
        CompletableFuture<String> ended = new CompletableFuture<>();
        Threads.daemon("reaper", () -> {
                    try {
                        int code = process.waitFor();
                        ended.complete("its process " + process.pid() + " ended with the exit code " + code);
                    } catch (InterruptedException e) {
                        ended.completeExceptionally(e);
                    }
                })
                .start();
        return new Launched(() -> process.toHandle().destroyForcibly(), ended);
    }
}
