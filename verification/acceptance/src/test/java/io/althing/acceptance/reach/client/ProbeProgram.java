package io.althing.acceptance.reach.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs all clients at the same time, one round for each line of its input.
///
/// A line is the number of stopped members, followed by `CLIENT=SECONDS` for each client to try. The
/// output has one line for each of these clients: [#SUCCESS], or why the last attempt has failed.
public final class ProbeProgram {
    public static final String SUCCESS = "ok";

    private final Path folder;
    private final @Nullable Path authority;
    private final List<Map<Integer, String>> entrances;
    private final Map<ClientKind, Runner> runners = new EnumMap<>(ClientKind.class);
    private final Map<String, ClassLoader> loaders = new HashMap<>();

    private ProbeProgram(String[] arguments) {
        folder = Path.of(arguments[0]);
        authority = arguments[1].equals("-") ? null : Path.of(arguments[1]);
        entrances = Stream.of(arguments).skip(2).map(ProbeProgram::entrance).toList();
    }

    /// @param arguments the folder, the authority of an HTTP proxy or `-`, and for each entrance
    ///     `HOST,USUAL_PORT=PORT,...`
    public static void main(String[] arguments) {
        try {
            serve(arguments);
        } catch (Exception | LinkageError e) {
            e.printStackTrace();
        } finally {
            // The threads of the clients would keep the process alive.
            Runtime.getRuntime().halt(0);
        }
    }

    private static void serve(String[] arguments) throws Exception {
        // Some clients write their logs to the standard output.
        PrintStream results = System.out;
        System.setOut(System.err);
        var probe = new ProbeProgram(arguments);
        probe.trustAuthority();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        int round = 0;
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            for (Callable<String> result : probe.begin(line.split(" ", -1), "v" + ++round)) {
                results.println(result.call());
                results.flush();
            }
        }
    }

    private static Map<Integer, String> entrance(String argument) {
        String[] parts = argument.split("[,=]", -1);
        String host = parts[0].contains(":") ? "[" + parts[0] + "]" : parts[0];
        Map<Integer, String> addresses = new HashMap<>();
        for (int i = 1; i < parts.length; i += 2) {
            addresses.put(Integer.valueOf(parts[i]), host + ":" + parts[i + 1]);
        }
        return addresses;
    }

    private void trustAuthority() throws IOException, GeneralSecurityException {
        if (authority == null) {
            return;
        }
        Path file = folder.resolve("trusted.jks");
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority);
                var out = Files.newOutputStream(file)) {
            store.setCertificateEntry(
                    "proxy", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, new char[0]);
        }
        System.setProperty("javax.net.ssl.trustStore", file.toString());
    }

    private List<Callable<String>> begin(String[] words, String value) throws Exception {
        List<Callable<String>> results = new ArrayList<>();
        for (String word : List.of(words).subList(1, words.length)) {
            String[] parts = word.split("=", 2);
            ClientKind kind = ClientKind.of(parts[0]);
            Path own = Files.createDirectories(folder.resolve("use-" + kind.id()));
            if (!runners.containsKey(kind)) {
                runners.put(kind, new Runner(load(kind, own)));
            }
            String name = folder.getFileName() + "-" + kind.id();
            var target = new Target(kind.id(), name, own, entrances, authority, Integer.parseInt(words[0]));
            results.add(Objects.requireNonNull(runners.get(kind))
                    .begin(target, value, Duration.ofSeconds(Long.parseLong(parts[1]))));
        }
        return results;
    }

    private ClientUse load(ClientKind kind, Path own) throws IOException, ReflectiveOperationException {
        ClassLoader loader = ProbeProgram.class.getClassLoader();
        if (kind.project() instanceof String project) {
            // Seata keeps its configuration in static fields, so each of its rows needs classes of its own.
            String key = kind == ClientKind.SEATA_NACOS ? kind.id() : project;
            if (!loaders.containsKey(key)) {
                loaders.put(key, DownloadedClients.load(folder, project, ClientUse.class, Target.class));
            }
            loader = Objects.requireNonNull(loaders.get(key));
        }
        if (kind.protocol().equals("seata")) {
            ((DownloadedClients) loader).addResources(own);
        }
        return loader.loadClass(ProbeProgram.class.getPackageName() + "." + kind.className())
                .asSubclass(ClientUse.class)
                .getConstructor()
                .newInstance();
    }

    /// Runs the attempts of one client on a thread of its own.
    private static final class Runner {
        private final ClientUse use;
        private final ExecutorService thread = Executors.newSingleThreadExecutor();
        private volatile String failure = "";

        Runner(ClientUse use) {
            this.use = use;
        }

        /// Starts the attempts, and returns a call that waits for their result.
        Callable<String> begin(Target target, String value, Duration limit) {
            long endNanos = System.nanoTime() + limit.toNanos();
            failure = "the first attempt has not ended";
            Future<Boolean> attempts = thread.submit(() -> attempt(target, value, endNanos));
            return () -> {
                try {
                    return attempts.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS) ? SUCCESS : failure;
                } catch (TimeoutException _) {
                    return failure;
                }
            };
        }

        private boolean attempt(Target target, String value, long endNanos) {
            Thread.currentThread().setContextClassLoader(use.getClass().getClassLoader());
            while (System.nanoTime() - endNanos < 0) {
                try {
                    use.run(target, value);
                    return true;
                } catch (Exception | LinkageError | AssertionError e) {
                    e.printStackTrace();
                    failure =
                            (e + (e.getCause() == null ? "" : ", because of " + e.getCause())).replaceAll("\\s+", " ");
                    LockSupport.parkNanos(Duration.ofSeconds(2).toNanos());
                }
            }
            return false;
        }
    }
}
