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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The options for connecting to a cluster. Instances are immutable: each method returns a changed
/// copy. Timeouts must be positive.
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
    private @Nullable String application;
    private boolean isLazy;
    private boolean isShortLived;
    private boolean isPlaintextLoginAllowed;

    private AlthingOptions() {}

    /// Returns the default options. The client does not log in, and trusts the JDK's certificate
    /// authorities. A request times out after 10 s, and one attempt after 2 s. Responses may have
    /// up to 64 MiB. Callbacks run on virtual threads if the JVM has them.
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
        copy.application = application;
        copy.isLazy = isLazy;
        copy.isShortLived = isShortLived;
        copy.isPlaintextLoginAllowed = isPlaintextLoginAllowed;
        change.accept(copy);
        return copy;
    }

    /// Sets the user name and password. A token of the user works as the password too. The client
    /// logs in again whenever its login expires.
    public AlthingOptions login(String name, String password) {
        return with(copy -> copy.user = new ClientSettings.Login(name, password));
    }

    /// Logs in with a bearer token instead of a name and a password. That is a token of a user, or
    /// an ID token of the cluster's OpenID provider.
    ///
    /// @param token returns the current token, for example from a file. It is called for the first
    ///     request, and again when the cluster refuses the token, so a program can change to a
    ///     rotated token without a restart. It should return quickly
    public AlthingOptions bearerToken(Supplier<String> token) {
        return with(copy -> copy.user = new ClientSettings.Login("", "", token));
    }

    /// Sets the TLS configuration for `https` and `unixs` endpoints.
    public AlthingOptions tls(Tls other) {
        return with(copy -> copy.tls = other);
    }

    /// Sets the timeout of a request, including all its retries. The default is 10 s.
    public AlthingOptions timeout(Duration other) {
        return with(copy -> copy.timeout = positive(other));
    }

    /// Sets how long one member may take to respond to a read or to accept a connection. After that
    /// time, the client tries another member. The default is 2 s.
    public AlthingOptions attemptTimeout(Duration other) {
        return with(copy -> copy.attemptTimeout = positive(other));
    }

    /// Sets how long a request is retried while all endpoints refuse connections. The default is
    /// the normal [#timeout], which gives members time to start. Use a shorter time in interactive
    /// programs. Once any member has responded, the normal timeout applies, so that the client
    /// tolerates restarts.
    public AlthingOptions refusedTimeout(Duration other) {
        return with(copy -> copy.refusedTimeout = positive(other));
    }

    /// Sets the maximum size of a response, in bytes. The default is 64 MiB.
    public AlthingOptions answerBytesMax(int other) {
        if (other < 1) {
            throw new IllegalArgumentException("the largest response must be at least 1 byte, not " + other);
        }
        return with(copy -> copy.answerBytesMax = other);
    }

    /// Sets the executor that runs listeners and the dependent stages of futures. These callbacks
    /// may block, so the executor needs enough threads.
    public AlthingOptions callbacks(Executor other) {
        return with(copy -> copy.callbacks = other);
    }

    /// Sets the meter that receives a measurement of each request.
    public AlthingOptions meter(CallMeter other) {
        return with(copy -> copy.meter = new GuardedMeter(other));
    }

    /// Sets the options of the client's default session, which holds its locks.
    public AlthingOptions session(SessionOptions other) {
        return with(copy -> copy.session = other);
    }

    /// Sets the name under which operators see this program in `ctl load`, `ctl use` and `ctl map`.
    /// The default is the application of the [#session(SessionOptions)], and so the name of the jar
    /// or main class.
    public AlthingOptions application(String name) {
        return with(copy -> copy.application = name);
    }

    /// Delays connecting until the first request, so that the application can start while the
    /// cluster is down.
    public AlthingOptions lazily() {
        return with(copy -> copy.isLazy = true);
    }

    /// Speeds up programs that exit after a few requests, such as command-line tools. Starting
    /// gRPC's transport takes half a second of processor time. With this option, the first requests
    /// to a member without TLS bypass that transport, and each opens its own connection. Later
    /// requests, watches and long waits still start the transport.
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
                meter,
                application == null ? session.application() : application);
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
