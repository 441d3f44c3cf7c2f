package io.althing.bench.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How often the threads of some processes have woken, and how long they have run, as reported by
/// Linux. A thread wakes once for each time that it has waited: for a task, a socket, a timer, a
/// lock or the disk. Unlike CPU time, that count depends little on the speed of the machine.
///
/// @param threads the usage of each thread, by its folder in `/proc`
record ThreadWakeUps(Map<Path, Used> threads) {
    private static final String WAITS = "voluntary_ctxt_switches:";

    /// The name or id of the member, or the number in a pool, at the end of a thread's name.
    private static final Pattern SUFFIX = Pattern.compile("([-#](m?[0-9][0-9a-f]*|[0-9a-f]{8,}|m?))+$");

    /// @param kind the name of the thread without its number
    record Used(String kind, long wakeUps, long cpuNanos) {
        private Used plus(Used other) {
            return new Used(kind, wakeUps + other.wakeUps, cpuNanos + other.cpuNanos);
        }
    }

    /// Reads the usage of the processes with these folders in `/proc`.
    static ThreadWakeUps of(List<Path> processes) throws IOException {
        Map<Path, Used> threads = new HashMap<>();
        for (Path process : processes) {
            try (Stream<Path> folders = Files.list(process.resolve("task"))) {
                folders.forEach(thread -> read(thread, threads));
            }
        }
        return new ThreadWakeUps(threads);
    }

    private static void read(Path thread, Map<Path, Used> into) {
        try {
            String name = Files.readString(thread.resolve("comm")).strip();
            long cpuNanos =
                    Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", 2)[0]);
            long wakeUps = ProcessUsage.figure(thread.resolve("status"), WAITS);
            into.put(thread, new Used(SUFFIX.matcher(name).replaceFirst(""), wakeUps, cpuNanos));
        } catch (IOException _) {
            // The thread has ended.
        }
    }

    /// Returns the usage since `before`. It lacks the threads that have ended meanwhile.
    ThreadWakeUps since(ThreadWakeUps before) {
        Map<Path, Used> later = new HashMap<>(threads);
        before.threads.forEach((thread, then) -> later.computeIfPresent(
                thread, (_, now) -> new Used(now.kind, now.wakeUps - then.wakeUps, now.cpuNanos - then.cpuNanos)));
        return new ThreadWakeUps(later);
    }

    /// Adds the wake-ups of all threads for one request, and then the wake-ups and the CPU time of
    /// the kinds of thread that have woken most.
    void addTo(Figures figures, long requests, int kinds) {
        double wakeUps = threads.values().stream().mapToLong(Used::wakeUps).sum();
        figures.lower("wake-ups/request", wakeUps / requests);
        threads.values().stream().collect(Collectors.toMap(Used::kind, each -> each, Used::plus)).values().stream()
                .sorted(Comparator.comparingLong(Used::wakeUps).reversed().thenComparing(Used::kind))
                .limit(kinds)
                .forEach(each -> figures.note(each.kind + ": wake-ups/request", (double) each.wakeUps / requests)
                        .note(each.kind + ": CPU us/request", each.cpuNanos / 1e3 / requests));
    }
}
