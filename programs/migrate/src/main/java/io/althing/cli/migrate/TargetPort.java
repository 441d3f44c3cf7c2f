package io.althing.cli.migrate;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.command.HasArguments;
import io.althing.cli.command.PemSslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import javax.net.ssl.SSLContext;

/// The option `--to`. It names the cluster's port for a protocol, for migrations that write their
/// data through the source system's own protocol.
public final class TargetPort implements HasArguments {
    private final CommonOptions options;
    private final String protocol;
    private final String plainScheme;
    private final int defaultPort;
    private String address = "";

    /// Creates the option for one protocol.
    ///
    /// @param plainScheme the URL scheme without TLS, such as `http`; the scheme with TLS has an
    ///     additional `s`
    public TargetPort(CommonOptions options, String protocol, String plainScheme, int defaultPort) {
        this.options = options;
        this.protocol = protocol;
        this.plainScheme = plainScheme;
        this.defaultPort = defaultPort;
    }

    @Override
    public void declare(Arguments arguments) {
        arguments.option(
                "--to",
                "URL",
                "where a member serves the protocol " + protocol + "; by default port " + defaultPort
                        + " of the first endpoint",
                value -> address = value);
    }

    /// Parses an address of this protocol, and adds the default scheme and port if they are
    /// missing.
    public URI parse(String given) {
        URI uri = URI.create(given.contains("://") ? given : plainScheme + "://" + given);
        if (uri.getHost() == null
                || uri.getUserInfo() != null
                || !List.of(plainScheme, plainScheme + "s").contains(uri.getScheme())) {
            throw CommandFailure.misused("an address is HOST:PORT, " + plainScheme + "://HOST:PORT or " + plainScheme
                    + "s://HOST:PORT, without a password");
        }
        return URI.create(
                uri.getScheme() + "://" + uri.getHost() + ":" + (uri.getPort() < 0 ? defaultPort : uri.getPort()));
    }

    /// Parses the address of the running source, which must not be the cluster's.
    public URI source(String given) throws IOException {
        if (parse(given).equals(uri())) {
            throw new IOException("the source and the cluster are both at " + uri() + ": give --to");
        }
        return parse(given);
    }

    /// Returns the address at which the cluster serves the protocol.
    ///
    /// @throws IOException if the user's password would be sent to another machine unencrypted
    public URI uri() throws IOException {
        String first = options.addresses().getFirst();
        URI endpoint = URI.create(first.contains("://") ? first : "http://" + first);
        String scheme = plainScheme + (endpoint.getScheme().equals("https") ? "s" : "");
        URI uri = parse(address.isEmpty() ? scheme + "://" + endpoint.getHost() : address);
        if (!options.user().isEmpty()
                && uri.getScheme().equals(plainScheme)
                && !InetAddress.getByName(uri.getHost()).isLoopbackAddress()) {
            throw new IOException("the password would go to " + uri + " unencrypted: give --to " + plainScheme
                    + "s://HOST:PORT, or run this on a member");
        }
        return uri;
    }

    /// Returns the error for a target port that belongs to another program, which is often the old
    /// system itself.
    public IOException notAMember() throws IOException {
        return new IOException("the server at " + uri() + " is not a member of Althing: give --to with the address"
                + " where a member serves the protocol " + protocol);
    }

    /// Returns a TLS context with the same certificates as for the cluster's client port.
    public SSLContext tls() {
        return PemSslContext.of(options);
    }
}
