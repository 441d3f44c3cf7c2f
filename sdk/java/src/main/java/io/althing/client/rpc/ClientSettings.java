package io.althing.client.rpc;

import io.grpc.ChannelCredentials;
import io.grpc.Metadata;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The resolved configuration of a client.
///
/// @param endpoints one per member: `http` or `https` with host and port, or `unix` or `unixs` with
///     a file
/// @param user to log in with, or null for no login
/// @param credentials for endpoints with TLS
/// @param authority expected host name of certificates, or null for the endpoint's host
/// @param timeout time limit of a request, all attempts included
/// @param attemptTimeout time limit for one member to accept a connection or to respond to a read
/// @param refusedTimeout time limit of a request while all endpoints refuse connections
/// @param answerBytesMax the largest response that is accepted, in bytes
/// @param isShortLived see [io.althing.client.AlthingOptions#shortLived]
/// @param callbacks executor for listeners and stages of futures
/// @param meter receives a measurement of each request
/// @param application the name under which operators see this program
public record ClientSettings(
        List<URI> endpoints,
        @Nullable Login user,
        ChannelCredentials credentials,
        @Nullable String authority,
        Duration timeout,
        Duration attemptTimeout,
        Duration refusedTimeout,
        int answerBytesMax,
        boolean isShortLived,
        Executor callbacks,
        CallMeter meter,
        String application) {
    /// Members record no more.
    private static final int APPLICATION_LENGTH_MAX = 96;

    public ClientSettings {
        endpoints = List.copyOf(endpoints);
    }

    /// Returns the header that names the application, in percent-encoding.
    Metadata applicationHeader() {
        String name = application.substring(0, Math.min(application.length(), APPLICATION_LENGTH_MAX));
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("althing-application", Metadata.ASCII_STRING_MARSHALLER),
                URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20"));
        return headers;
    }

    /// Returns the name and the version of this library, for the header `User-Agent`.
    static String library() {
        String version = ClientSettings.class.getPackage().getImplementationVersion();
        return version == null ? "althing-java" : "althing-java/" + version;
    }

    /// A user name and a password. `toString` omits the password.
    public record Login(
            String user, String password, @Nullable Supplier<String> bearerToken) {
        public Login(String user, String password) {
            this(user, password, null);
        }

        @Override
        public String toString() {
            return "Login[user=" + user + "]";
        }
    }
}
