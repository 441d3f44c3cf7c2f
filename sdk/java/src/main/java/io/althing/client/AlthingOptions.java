package io.althing.client;

import io.althing.client.coordination.SessionOptions;
import io.althing.client.rpc.CallMeter;
import io.althing.client.rpc.ClientSettings;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// How a client reaches its cluster. Immutable: each method returns changed options.
///
/// ```java
/// AlthingOptions.defaults()
///         .login("orders", password)
///         .tls(Tls.trusting(Path.of("ca.pem")))
///         .timeout(Duration.ofSeconds(5))
/// ```
public final class AlthingOptions {
    private static final int MIB = 1024 * 1024;

    private ClientSettings.@Nullable Login user;
    private Tls tls = Tls.system();
    private Duration timeout = Duration.ofSeconds(10);
    private Duration attemptTimeout = Duration.ofSeconds(2);
    private @Nullable Duration refusedTimeout;
    private int answerBytesMax = 64 * MIB;
    private @Nullable Executor callbacks;
    private CallMeter meter = CallMeter.NONE;
    private SessionOptions session = SessionOptions.defaults();
    private boolean isLazy;
    private boolean isShortLived;
    private boolean isPlaintextLoginAllowed;

    private AlthingOptions() {}

    /// No login; the certificate authorities of the JDK; 10 s for a request, 2 s for one attempt;
    /// responses up to 64 MiB; callbacks on virtual threads if the JVM has them.
    public static AlthingOptions defaults() {
        return new AlthingOptions();
    }

    private AlthingOptions with(Consumer<AlthingOptions> change) {
        AlthingOptions copy = new AlthingOptions();
        copy.user = user;
        copy.tls = tls;
        copy.timeout = timeout;
        copy.attemptTimeout = attemptTimeout;
        copy.refusedTimeout = refusedTimeout;
        copy.answerBytesMax = answerBytesMax;
        copy.callbacks = callbacks;
        copy.meter = meter;
        copy.session = session;
        copy.isLazy = isLazy;
        copy.isShortLived = isShortLived;
        copy.isPlaintextLoginAllowed = isPlaintextLoginAllowed;
        change.accept(copy);
        return copy;
    }

    /// Logs in with a name and a password, and again when the token expires.
    public AlthingOptions login(String name, String password) {
        return with(copy -> copy.user = new ClientSettings.Login(name, password));
    }

    /// The TLS configuration for endpoints that begin with `https`.
    public AlthingOptions tls(Tls other) {
        return with(copy -> copy.tls = other);
    }

    /// The time limit of a request, all attempts included. 10 s by default.
    public AlthingOptions timeout(Duration other) {
        return with(copy -> copy.timeout = positive(other));
    }

    /// The time limit for one member to respond to a read or to accept a connection, before the
    /// request goes to another member. 2 s by default.
    public AlthingOptions attemptTimeout(Duration other) {
        return with(copy -> copy.attemptTimeout = positive(other));
    }

    /// The time limit of a request while all endpoints refuse connections. By default it is that of
    /// other requests, which suits members that are about to start; set less in interactive
    /// programs. It applies only until a member has responded, so a member can restart later.
    public AlthingOptions refusedTimeout(Duration other) {
        return with(copy -> copy.refusedTimeout = positive(other));
    }

    /// The largest response that is accepted, in bytes. 64 MiB by default.
    public AlthingOptions answerBytesMax(int other) {
        if (other < 1) {
            throw new IllegalArgumentException("the largest response must be at least 1 byte, not " + other);
        }
        return with(copy -> copy.answerBytesMax = other);
    }

    /// The executor for listeners and stages of futures. They may block, so it needs enough
    /// threads.
    public AlthingOptions callbacks(Executor other) {
        return with(copy -> copy.callbacks = other);
    }

    /// Receives a measurement of each request.
    public AlthingOptions meter(CallMeter other) {
        return with(copy -> copy.meter = other);
    }

    /// The options of the client's default session, in which locks are held.
    public AlthingOptions session(SessionOptions other) {
        return with(copy -> copy.session = other);
    }

    /// Connects with the first request instead of at once, so that the program starts while the
    /// cluster is down.
    public AlthingOptions lazily() {
        return with(copy -> copy.isLazy = true);
    }

    /// For programs that end after a few requests, such as commands. The first requests to a member
    /// without TLS do not wait until gRPC's transport has started, which takes half a second of
    /// processor time. Each uses a connection of its own. Further requests, watches and long waits
    /// start the transport.
    public AlthingOptions shortLived() {
        return with(copy -> copy.isShortLived = true);
    }

    /// Allows logging in over unencrypted connections, where others on the network can read the
    /// password. Otherwise a login needs TLS or an endpoint on loopback.
    public AlthingOptions allowPlaintextLogin() {
        return with(copy -> copy.isPlaintextLoginAllowed = true);
    }

    SessionOptions session() {
        return session;
    }

    boolean isLazy() {
        return isLazy;
    }

    ClientSettings settings(List<URI> endpoints) {
        if (user != null && !isPlaintextLoginAllowed) {
            endpoints.forEach(AlthingOptions::checkSafeForPasswords);
        }
        return new ClientSettings(
                endpoints,
                user,
                tls.credentials(),
                tls.hostName(),
                timeout,
                attemptTimeout,
                refusedTimeout == null ? timeout : refusedTimeout,
                answerBytesMax,
                isShortLived,
                callbacks == null ? Callbacks.shared() : callbacks,
                meter);
    }

    private static void checkSafeForPasswords(URI endpoint) {
        if (endpoint.getScheme().equals("http") && !isLoopback(endpoint.getHost())) {
            throw new IllegalArgumentException("the password would be sent unencrypted to " + endpoint
                    + ": use an https endpoint, or allowPlaintextLogin()");
        }
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }

    private static Duration positive(Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException("a timeout must be positive, not " + duration);
        }
        return duration;
    }
}
