package io.althing.acceptance.usage.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.althing.acceptance.reach.client.ClientKind;
import io.althing.acceptance.reach.client.DownloadedClients;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs the [KnownActivity] of all clients at the same time. Each line of its input begins a step:
/// [#PLAY] or [#CAUSE_LOAD]. The output has one line for each step: [#SUCCESS], or the failures.
public final class ActivityProgram {
    public static final String PLAY = "play";
    public static final String CAUSE_LOAD = "cause-load";
    public static final String SUCCESS = "ok";

    private final Map<Player, KnownActivity> activities = new LinkedHashMap<>();

    private ActivityProgram(Path folder, Map<String, String> settings, List<String> clients) throws Exception {
        Map<String, DownloadedClients> loaders = new HashMap<>();
        for (String id : clients) {
            ClientKind kind = ClientKind.of(id);
            Path own = Files.createDirectories(folder.resolve("client-" + id));
            ClassLoader loader = ActivityProgram.class.getClassLoader();
            if (kind.project() instanceof String project) {
                if (!loaders.containsKey(project)) {
                    loaders.put(project, DownloadedClients.load(folder, project, KnownActivity.class, Player.class));
                }
                DownloadedClients downloaded = Objects.requireNonNull(loaders.get(project));
                downloaded.addResources(own);
                loader = downloaded;
            }
            activities.put(
                    new Player(id, settings.getOrDefault("token@" + id, ""), own, settings),
                    loader.loadClass(ActivityProgram.class.getPackageName() + "." + classNameOf(kind))
                            .asSubclass(KnownActivity.class)
                            .getConstructor()
                            .newInstance());
        }
    }

    /// Returns the name of the [KnownActivity] of a client.
    public static String classNameOf(ClientKind kind) {
        return kind.className().replace("Use", "Activity");
    }

    /// @param arguments the folder, the comma-separated ids of the clients, and `NAME=VALUE` for each
    ///     port and token
    public static void main(String[] arguments) {
        try {
            serve(arguments);
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
        } finally {
            ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
            // The threads of the clients would keep the process alive.
            Runtime.getRuntime().halt(0);
        }
    }

    private static void serve(String[] arguments) throws Exception {
        // Some clients write their logs to the standard output.
        PrintStream results = System.out;
        System.setOut(System.err);
        Map<String, String> settings = Stream.of(arguments)
                .skip(2)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
        var program = new ActivityProgram(Path.of(arguments[0]), settings, List.of(arguments[1].split(",", -1)));
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String step = input.readLine(); step != null; step = input.readLine()) {
            results.println(program.run(step.equals(PLAY)));
            results.flush();
        }
    }

    private String run(boolean isPlay) throws InterruptedException {
        var failures = new ConcurrentLinkedQueue<String>();
        var threads = new ArrayList<Thread>();
        activities.forEach((player, activity) -> threads.add(Thread.ofPlatform().start(() -> {
            Thread.currentThread().setContextClassLoader(activity.getClass().getClassLoader());
            try {
                if (isPlay) {
                    activity.play(player);
                } else {
                    activity.causeLoad();
                }
            } catch (Exception | LinkageError | AssertionError e) {
                e.printStackTrace();
                failures.add(player.id() + ": " + e.toString().replaceAll("\\s+", " "));
            }
        })));
        for (Thread thread : threads) {
            thread.join();
        }
        return failures.isEmpty() ? SUCCESS : failures.toString();
    }
}
