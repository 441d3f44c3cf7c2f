package io.althing.server.tls;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/// TLS of the ports for clients.
public final class ClientTls implements AutoCloseable {
    static final Duration HANDSHAKE_MAX = Duration.ofSeconds(10);

    private final TlsResources resources;

    private ClientTls(TlsResources tlsResources) {
        this.resources = tlsResources;
    }

    /// @param name of the member, for its threads
    /// @throws IOException if a file is not usable; the message has its name and the reason
    public static ClientTls open(TlsOptions options, String name) throws IOException {
        return new ClientTls(TlsResources.open(options, ConnectionKind.CLIENT, name));
    }

    /// Returns the handler that must be the first of a new connection.
    public ChannelHandler handshakeHandler() {
        return new TlsHandshakeHandler(resources, HANDSHAKE_MAX);
    }

    /// Returns the common name of the client's certificate; empty without a certificate.
    public static String commonName(ChannelPipeline pipeline) {
        SslHandler tls = pipeline.get(SslHandler.class);
        try {
            Certificate[] shown = tls.engine().getSession().getPeerCertificates();
            return shown[0] instanceof X509Certificate certificate
                    ? CertificateNames.commonName(certificate.getSubjectX500Principal())
                    : "";
        } catch (SSLPeerUnverifiedException _) {
            return "";
        }
    }

    /// Returns the certificate that clients are shown, followed by those of intermediate authorities.
    public List<X509Certificate> certificates() {
        return resources.reloader().latest().chain();
    }

    /// When the current certificates expire.
    public Instant certificatesEnd() {
        return resources.reloader().latest().end();
    }

    @Override
    public void close() {
        resources.close();
    }
}
