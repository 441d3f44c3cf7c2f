package io.althing.agent.node.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/// Finds the processes of containers. One whose parent has ended is no descendant any more, so on
/// Linux a variable that all of them inherit identifies them, too.
final class ProcessTrees {
    static final String VARIABLE = "ALTHING_CONTAINER";

    /// A process can start others between the search and the signal.
    private static final int KILL_ROUNDS_MAX = 20;

    private ProcessTrees() {}

    /// Returns the running roots, the processes with the marker, and the descendants of both.
    ///
    /// @param marker the beginning of the value of [#VARIABLE]
    static Set<ProcessHandle> find(Collection<ProcessHandle> roots, String marker) {
        Set<ProcessHandle> found = new LinkedHashSet<>();
        Stream.concat(roots.stream(), ProcessHandle.allProcesses().filter(each -> isMarked(each, marker)))
                .filter(each -> isRunning(each) && !found.contains(each))
                .forEachOrdered(each -> {
                    found.add(each);
                    each.descendants().filter(ProcessTrees::isRunning).forEach(found::add);
                });
        return found;
    }

    /// Kills what [#find] returns, and returns how many processes that were.
    static int kill(Collection<ProcessHandle> roots, String marker) {
        Set<ProcessHandle> killed = new LinkedHashSet<>();
        for (int round = 0; round < KILL_ROUNDS_MAX; round++) {
            Set<ProcessHandle> found = find(roots, marker);
            found.forEach(ProcessHandle::destroyForcibly);
            if (!killed.addAll(found)) {
                break;
            }
        }
        return killed.size();
    }

    /// A process that has ended counts as alive until its parent collects it, but has no command.
    static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    private static boolean isMarked(ProcessHandle process, String marker) {
        try {
            byte[] environment = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "environ"));
            return ("\0" + new String(environment, StandardCharsets.ISO_8859_1))
                    .contains("\0" + VARIABLE + "=" + marker);
        } catch (IOException _) {
            // It has ended, belongs to another user, or this is not Linux.
            return false;
        }
    }
}
