package io.althing.server.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The client-side TLS context with which commands such as `status` connect to members.
public record CommandTls(SslContext context) {
    /// The PEM files that a command uses for TLS.
    ///
    /// @param authorities the trusted certificate authorities; null for the JVM's defaults
    /// @param certificate the client certificate; null if there is none
    public record Files(
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /// Loads the files and creates the context.
    ///
    /// @param isInsecure whether the members' certificates are accepted without verification
    /// @throws IOException if a file is not usable; the message has the file name and the reason
    public static CommandTls of(Files files, boolean isInsecure) throws IOException {
        SslContextBuilder builder = GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK);
        if (isInsecure) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else if (files.authorities != null) {
            builder.trustManager(Pem.certificates(files.authorities));
        }
        if (files.certificate != null && files.key != null) {
            TlsIdentity tlsIdentity = TlsIdentity.read(new TlsOptions.KeyFiles(files.certificate, files.key));
            builder.keyManager(tlsIdentity.key(), tlsIdentity.chain());
        }
        try {
            return new CommandTls(builder.build());
        } catch (SSLException e) {
            throw new IOException("TLS cannot be set up: " + e.getMessage(), e);
        }
    }
}
