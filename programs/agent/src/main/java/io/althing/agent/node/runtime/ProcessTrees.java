package io.althing.agent.node.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// Finds and kills the processes of containers. A process whose parent has ended is no longer a
/// descendant of the main process. So on Linux, processes are also recognized by an environment
/// variable that they all inherit.
///
/// A program can overwrite its environment. So this search is complete only for a container with a
/// [PrivateView], where it finds the first process of the PID namespace.
final class ProcessTrees {
    static final String VARIABLE = "ALTHING_CONTAINER";

    /// The limit for rounds of searching and killing. Several rounds are needed, because a process
    /// can start others between the search and the signal.
    private static final int KILL_ROUNDS_MAX = 20;

    private static final Duration EXIT_WAIT = Duration.ofSeconds(10);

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

    /// Kills the processes that [#find] returns, and returns their number.
    static int kill(Collection<ProcessHandle> roots, String marker) {
        Set<ProcessHandle> killed = new LinkedHashSet<>();
        for (int round = 0; round < KILL_ROUNDS_MAX; round++) {
            Set<ProcessHandle> found = find(roots, marker);
            found.forEach(ProcessHandle::destroyForcibly);
            if (!killed.addAll(found)) {
                break;
            }
        }
        awaitExit(killed);
        return killed.size();
    }

    /// Waits until killed processes have released their files and ports. The wait is limited,
    /// because a process can hang in the kernel; it then never returns to its program.
    static void awaitExit(Collection<ProcessHandle> killed) {
        long endNanos = System.nanoTime() + EXIT_WAIT.toNanos();
        while (!killed.stream().allMatch(ProcessTrees::hasExited) && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    private static boolean hasExited(ProcessHandle process) {
        try {
            return !process.isAlive()
                    || Files.readString(Path.of("/proc/" + process.pid() + "/status"), StandardCharsets.ISO_8859_1)
                            .contains("\nState:\tZ");
        } catch (IOException _) {
            return true;
        }
    }

    /// Returns whether a process is running and is not a zombie. The JDK reports a zombie as alive,
    /// but without a command.
    static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }

    private static boolean isMarked(ProcessHandle process, String marker) {
        try {
            byte[] environment = Files.readAllBytes(Path.of("/proc", Long.toString(process.pid()), "environ"));
            return ("\0" + new String(environment, StandardCharsets.ISO_8859_1))
                    .contains("\0" + VARIABLE + "=" + marker);
        } catch (IOException _) {
            // The process has ended or belongs to another user, or this system is not Linux.
            return false;
        }
    }
}
