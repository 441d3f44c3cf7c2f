package io.althing.testkit.soak;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigSettings;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Paces the requests of one [SoakClient] from its connect to its disconnect, and records their
/// outcomes. A *round* is a few requests that belong together, such as create, read and delete.
///
/// A session takes its settings from system properties, and appends the outcomes to a file. So a
/// client in a class loader of its own can create its own session. Each line of the file has the
/// client's name, and then the microseconds of a round, or `failed` or `skipped` with a reason.
public final class SoakSession {
    /// The system property with the path of the file for the outcomes.
    public static final String ROUNDS_PROPERTY = "althing.soak.rounds";

    /// The prefix of the system properties that list the addresses of the members. The rest of such
    /// a property's name is a flag of the server, such as `redis-listen-urls`.
    public static final String ADDRESSES_PROPERTY = "althing.soak.addresses.";

    /// The user as which the clients of other systems log in. It has the role `root`. Apollo demands
    /// that a user has the name of its application.
    public static final String USER = "orders";

    /// The user of [#connect], who may use all keys but is no administrator.
    public static final String SDK_USER = "shop";

    public static final String SDK_PASSWORD = "only for the soak test";

    /// The environment variable with the value of [#token].
    public static final String TOKEN_VARIABLE = "SOAK_TOKEN";

    /// If this system property is `true`, a session sends rounds until its process ends.
    public static final String ENDLESS_PROPERTY = "althing.soak.endless";

    /// The longest time that a round should wait for one response or event.
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int ROUNDS = 30;
    private static final int REASON_LENGTH_MAX = 300;

    /// Settings are saved only once, because the cluster remembers each such request for a day.
    private static final Set<ConfigName> SHORTENED = ConcurrentHashMap.newKeySet();

    public interface Round {
        /// Sends the requests of one round, and throws if one fails or has a wrong result.
        ///
        /// @param name a name that no other round has, for the keys and objects of this round
        void send(String name) throws Exception;
    }

    private final String client;
    private final String name = "soak-" + UUID.randomUUID().toString().substring(0, 13);

    /// Creates a session.
    ///
    /// @param client the name under which the outcomes are recorded
    public SoakSession(String client) {
        this.client = client;
    }

    /// Shortens the history of a configuration. The default of 1,000 releases would take most of a
    /// run to fill, and would look like a leak.
    public void keepFewReleases(ConfigName configuration) {
        if (SHORTENED.contains(configuration)) {
            return;
        }
        try (Althing althing = connect()) {
            var settings = new ConfigSettings("", false, null, 0, 20, "");
            althing.configAdmin()
                    .saveSettings(configuration, settings, ConfigAdmin.ANY, "")
                    .await();
            SHORTENED.add(configuration);
        }
    }

    /// Returns a name that no other session has.
    public String name() {
        return name;
    }

    /// Turns the name of a round into a name that is the same in each session. Use it where the
    /// cluster remembers thousands of deleted names: new names would need hours to fill that table,
    /// which would look like a leak.
    public String recurring(String round) {
        return round.replace(name, "soak");
    }

    /// Returns `host:port` of each member. The first member differs from session to session.
    ///
    /// @param flag a flag of the server for a listen address, such as `redis-listen-urls`
    public List<String> addresses(String flag) {
        List<String> addresses = new ArrayList<>(addressesInOrder(flag));
        Collections.rotate(addresses, name.hashCode());
        return addresses;
    }

    /// Returns one member's `host:port`, for a client that cannot fail over. It is never that of the
    /// last member, which the test restarts.
    public String address(String flag) {
        List<String> addresses = addressesInOrder(flag);
        return addresses.get(Math.floorMod(name.hashCode(), addresses.size() - 1));
    }

    private static List<String> addressesInOrder(String flag) {
        String property = System.getProperty(ADDRESSES_PROPERTY + flag);
        if (property == null) {
            throw new IllegalArgumentException("the members of the soak test have no flag --" + flag);
        }
        return List.of(property.split(","));
    }

    /// Returns the URL of each member for the native API and etcd's API.
    public List<String> urls() {
        return addresses("listen-client-urls").stream()
                .map(address -> "http://" + address)
                .toList();
    }

    /// Connects the SDK to all members. The caller must close it.
    public Althing connect() {
        return connect(urls());
    }

    /// Connects the SDK to some members. The caller must close it.
    public Althing connect(List<String> urls) {
        return Althing.connect(urls, AlthingOptions.defaults().login(SDK_USER, SDK_PASSWORD));
    }

    /// Returns the token of [#USER], which all protocols accept in place of a password.
    public String token() {
        return Objects.requireNonNull(System.getenv(TOKEN_VARIABLE), TOKEN_VARIABLE);
    }

    /// Sends a round every two seconds, for a minute.
    public void rounds(Round round) {
        rounds(ROUNDS, Duration.ofSeconds(2), round);
    }

    /// Sends `count` rounds, one after the other.
    ///
    /// @param period the time from the start of a round to the start of the next, unless the round
    ///     takes longer
    public void rounds(int count, Duration period, Round round) {
        for (int number = 0; number < count || Boolean.getBoolean(ENDLESS_PROPERTY); number++) {
            long beganNanos = System.nanoTime();
            try {
                round.send(name + "-" + number);
                append(Long.toString(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beganNanos)));
            } catch (Exception | AssertionError e) {
                record("failed", e);
            }
            Polling.pauseUntil(beganNanos + period.toNanos());
        }
    }

    /// Throws if a response is not the expected one.
    public static void check(Object found, Object expected) {
        if (!Objects.equals(found, expected)) {
            throw new AssertionError("found " + found + " instead of " + expected);
        }
    }

    /// Waits for an event, and drops the events before it.
    public static <T> void await(BlockingQueue<T> events, Predicate<T> isWanted) throws InterruptedException {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            T event = events.poll(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (event == null) {
                throw new AssertionError("an event did not arrive within " + TIMEOUT.toSeconds() + " s");
            } else if (isWanted.test(event)) {
                return;
            }
        }
    }

    void record(String outcome, Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        String reason = root.toString().replaceAll("[^!-~]+", " ");
        append(outcome + " " + reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)));
    }

    private void append(String outcome) {
        try {
            Path file = Path.of(Objects.requireNonNull(System.getProperty(ROUNDS_PROPERTY), ROUNDS_PROPERTY));
            Files.writeString(file, client + " " + outcome + "\n", StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
