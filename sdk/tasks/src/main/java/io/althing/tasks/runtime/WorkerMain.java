package io.althing.tasks.runtime;

import io.althing.tasks.node.NodeMain;
import io.althing.tasks.node.ObjectFiles;
import io.althing.tasks.node.WorkerLauncher;
import io.althing.tasks.wire.Endpoint;
import io.althing.tasks.wire.RecordCodec;
import io.althing.tasks.wire.Threads;
import io.althing.tasks.wire.WireMessage;
import io.ray.api.Ray;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/// The main class of a worker process, which a node starts.
public final class WorkerMain {
    private WorkerMain() {}

    public static void main(String[] arguments) throws IOException {
        DataInputStream input = new DataInputStream(System.in);
        WireMessage.Setup setup = RecordCodec.decode(WireMessage.Setup.class, input.readNBytes(input.readInt()));
        System.setIn(InputStream.nullInputStream());
        ClassLoader loader = ClassLoader.getSystemClassLoader();
        Core core = new Core(
                Endpoint.host(setup.node().address()),
                setup.secret(),
                setup.job(),
                setup.standalone() ? Core.Mode.STANDALONE : Core.Mode.CLUSTER,
                setup.node(),
                null,
                loader);
        Core.ofProcess = core;
        AlthingRuntime.isWorker = true;
        Ray.init();
        new Worker(core, setup, loader, () -> {
            core.endpoint.close();
            // Delay the exit. If the node has died, the standard input closes too, and the main thread needs time
            // to delete the node's files.
            Threads.daemon("exit", () -> {
                        for (int i = 0; i < 20; i++) {
                            Threads.pause();
                        }
                        Runtime.getRuntime().halt(1);
                    })
                    .start();
        });
        NodeMain.awaitEnd(input);
        core.endpoint.close();
        ObjectFiles.deleteDirectory(setup.node().directory());
        ObjectFiles.deleteDirectory(setup.spillDirectory());
        Runtime.getRuntime().halt(0);
    }

    /// Returns a launcher that starts workers as threads of this JVM. The workers load classes with
    /// `loader`.
    static WorkerLauncher inThreads(ClassLoader loader) {
        return (setup, jvmOptions) -> {
            Core core = new Core(
                    Endpoint.host(setup.node().address()),
                    setup.secret(),
                    setup.job(),
                    Core.Mode.THREADS,
                    setup.node(),
                    null,
                    loader);
            Worker worker = new Worker(core, setup, loader, core::close);
            CompletableFuture<String> ended = new CompletableFuture<>();
            return new WorkerLauncher.Launched(
                    () -> Threads.daemon("stop", () -> {
                                worker.close();
                                ended.complete("its threads were stopped");
                            })
                            .start(),
                    ended);
        };
    }
}
