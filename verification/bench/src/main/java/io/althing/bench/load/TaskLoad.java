package io.althing.bench.load;

import static io.althing.bench.harness.LoadSetting.SECONDS;

import com.google.common.io.Resources;
import io.althing.bench.harness.Load;
import io.althing.bench.harness.Turn;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ServerProgram;
import io.althing.testkit.tasks.RayHead;
import io.althing.testkit.tasks.TaskProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs [TaskDriver] on one node with all processors: an agent of Althing, or a head node of Ray.
final class TaskLoad implements Load {
    @Override
    public void run(Turn turn) throws IOException {
        String main = TaskDriver.class.getName();
        String file = main.replace('.', '/') + ".class";
        Path code = turn.folder().resolve("code");
        Files.createDirectories(code.resolve(file).getParent());
        Files.write(code.resolve(file), Resources.toByteArray(Resources.getResource(TaskDriver.class, "/" + file)));
        String millis = Long.toString(Math.round(1e3 * turn.get(SECONDS)));
        int cpus = Runtime.getRuntime().availableProcessors();
        ChildProgram driver;
        if (turn.cluster().isAlthing()) {
            String server = "http://" + turn.cluster().endpoints().getFirst();
            var node = turn.own(
                    new TaskProcesses(turn.folder(), ServerProgram.ofProperty().tasksClassPath(), List.of()));
            node.startAgent("agent", List.of(), List.of("--server=" + server, "--cpus=" + cpus));
            node.awaitAgent("agent");
            driver = node.driver(server, code, main, millis);
        } else {
            driver = turn.own(new RayHead(turn.folder(), cpus)).driver(code, main, millis);
        }
        // The figures are not judged, because the runtime is that of this checkout even with --against.
        driver.run()
                .orThrow()
                .lines()
                .filter(line -> line.startsWith(TaskDriver.MARK))
                .map(line -> line.split("\t", -1))
                .forEach(parts -> turn.figures().note(parts[1], Double.parseDouble(parts[2])));
    }
}
