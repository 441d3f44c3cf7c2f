package io.althing.server.tls;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS contexts that are built from one version of the certificate files. They use Java's TLS
/// directly, because Netty's `SslContext` would first read all of the JVM's authorities and try
/// other TLS libraries.
final class TlsContexts {
    /// The ALPN protocols for client connections, in order of preference. gRPC clients offer only
    /// `h2`. Browsers and curl offer both, and need `http/1.1` to reach the HTTP pages. Peer
    /// connections do not use ALPN.
    private static final String[] CLIENT_PROTOCOLS = {"http/1.1", "h2"};

    /// How long a client can resume a session without presenting its certificate again.
    private static final int SESSION_SECONDS = 600;

    static {
        // Disable SNI. A member does not use the server name that a client sends, and Java would reject a name that
        // is not a valid host name. RocketMQ's Go client sends its whole address list there.
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    private final List<X509Certificate> chain;
    private final List<X509Certificate> all;
    private final SSLContext accepting;
    private final SSLContext dialling;
    private final TlsOptions options;
    private final ConnectionKind connectionKind;
    private final String[] cipherSuites;

    private TlsContexts(
            List<X509Certificate> chain,
            List<X509Certificate> all,
            SSLContext accepting,
            SSLContext dialling,
            TlsOptions options,
            ConnectionKind connectionKind) {
        this.chain = chain;
        this.all = all;
        this.accepting = accepting;
        this.dialling = dialling;
        this.options = options;
        this.connectionKind = connectionKind;
        this.cipherSuites = cipherSuites(accepting, options.protocols());
    }

    /// Reads the certificate files and creates the contexts.
    ///
    /// @throws IOException if a file cannot be read or has invalid content; the message has the
    ///     file name and the reason
    static TlsContexts read(TlsOptions options, ConnectionKind connectionKind) throws IOException {
        TlsIdentity own = TlsIdentity.read(options.own());
        TlsIdentity dialling = options.dialling().equals(options.own()) ? own : TlsIdentity.read(options.dialling());
        CertificateTrustManager certificateTrustManager =
                options.trust() == null ? null : CertificateTrustManager.read(options.trust());
        SSLContext accept = context(own, certificateTrustManager);
        accept.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
        List<X509Certificate> all = new ArrayList<>(own.chain());
        all.addAll(dialling.chain());
        if (certificateTrustManager != null) {
            all.addAll(List.of(certificateTrustManager.getAcceptedIssuers()));
        }
        return new TlsContexts(
                own.chain(),
                List.copyOf(all),
                accept,
                context(dialling, certificateTrustManager),
                options,
                connectionKind);
    }

    List<X509Certificate> chain() {
        return chain;
    }

    /// Returns this member's chains, and the authorities that it trusts.
    List<X509Certificate> all() {
        return all;
    }

    private static SSLContext context(
            TlsIdentity tlsIdentity, @Nullable CertificateTrustManager certificateTrustManager) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {new SingleKeyManager(tlsIdentity)},
                    certificateTrustManager == null
                            ? InsecureTrustManagerFactory.INSTANCE.getTrustManagers()
                            : new TrustManager[] {certificateTrustManager},
                    null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java has TLS", e);
        }
    }

    /// Returns the cipher suites to enable: all TLS 1.3 suites, and the configured or default TLS
    /// 1.2 suites.
    private static String[] cipherSuites(SSLContext context, TlsOptions.Protocols protocols) {
        List<String> wanted = protocols.cipherSuites().isEmpty() ? Http2SecurityUtil.CIPHERS : protocols.cipherSuites();
        List<String> offered = Arrays.asList(context.getSupportedSSLParameters().getCipherSuites());
        return Stream.concat(
                        offered.stream()
                                .filter(suite -> suite.startsWith("TLS_AES_") || suite.startsWith("TLS_CHACHA")),
                        wanted.stream().filter(offered::contains))
                .distinct()
                .toArray(String[]::new);
    }

    /// Creates the TLS handler for an accepted connection.
    ///
    /// @param host the IP address of the other side
    SslHandler accept(String host, int port, Executor tasks) {
        SSLEngine engine = accepting.createSSLEngine(host, port);
        SSLParameters parameters = parameters();
        parameters.setNeedClientAuth(options.trust() != null);
        if (connectionKind == ConnectionKind.CLIENT) {
            parameters.setApplicationProtocols(CLIENT_PROTOCOLS);
        }
        engine.setUseClientMode(false);
        engine.setSSLParameters(parameters);
        return handler(engine, tasks);
    }

    /// Creates the TLS handler for an outgoing connection.
    ///
    /// @param host the name that the other side's certificate must be valid for
    SslHandler dial(String host, int port, Executor tasks) {
        SSLEngine engine = dialling.createSSLEngine(host, port);
        SSLParameters parameters = parameters();
        if (options.trust() != null) {
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
        }
        engine.setUseClientMode(true);
        engine.setSSLParameters(parameters);
        return handler(engine, tasks);
    }

    /// A task of a handshake can fail after its connection has closed. No handler is left to take the
    /// exception then, and Netty would log it with its stack trace.
    private static SslHandler handler(SSLEngine engine, Executor tasks) {
        return new SslHandler(engine, tasks) {
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
                if (!context.isRemoved()) {
                    super.exceptionCaught(context, cause);
                }
            }
        };
    }

    private SSLParameters parameters() {
        return new SSLParameters(cipherSuites, options.protocols().versions().toArray(String[]::new));
    }
}
