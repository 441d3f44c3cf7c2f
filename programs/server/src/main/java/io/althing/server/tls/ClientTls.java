package io.althing.server.tls;

import io.althing.platform.endpoint.CertificateUser;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLPeerUnverifiedException;

/// The TLS configuration of the client ports. It creates the handshake handler for each connection,
/// and picks up changed certificate files.
public final class ClientTls implements AutoCloseable {
    static final Duration HANDSHAKE_MAX = Duration.ofSeconds(10);

    private final TlsResources resources;

    private ClientTls(TlsResources tlsResources) {
        this.resources = tlsResources;
    }

    /// Loads the certificates.
    ///
    /// @param name the member's name, which is used in thread names
    /// @throws IOException if a file is not usable; the message has the file name and the reason
    public static ClientTls open(TlsOptions options, String name) throws IOException {
        return new ClientTls(TlsResources.open(options, ConnectionKind.CLIENT, name));
    }

    /// Returns a handler that performs the TLS handshake. Install it before any handler that
    /// expects decrypted bytes.
    public ChannelHandler handshakeHandler() {
        return new TlsHandshakeHandler(resources, HANDSHAKE_MAX);
    }

    /// Returns the user that the client's certificate names, if the client has presented one.
    public static CertificateUser userOf(ChannelPipeline pipeline) {
        SslHandler tls = pipeline.get(SslHandler.class);
        try {
            Certificate[] shown = tls.engine().getSession().getPeerCertificates();
            return shown[0] instanceof X509Certificate certificate
                    ? new CertificateUser(
                            CertificateNames.commonName(certificate.getSubjectX500Principal()),
                            Math.max(0, certificate.getNotBefore().toInstant().toEpochMilli()))
                    : CertificateUser.NONE;
        } catch (SSLPeerUnverifiedException _) {
            return CertificateUser.NONE;
        }
    }

    /// Returns the certificate that is presented to clients, followed by the certificates of the
    /// intermediate authorities.
    public List<X509Certificate> certificates() {
        return resources.reloader().latest().chain();
    }

    /// Returns all certificates that are used or trusted now.
    public List<X509Certificate> allCertificates() {
        return resources.reloader().latest().all();
    }

    @Override
    public void close() {
        resources.close();
    }
}
