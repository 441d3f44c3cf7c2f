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

/// TLS of commands, which are clients of members.
public record CommandTls(SslContext context) {
    /// @param authorities null for the JVM's default authorities
    /// @param certificate null for no client certificate
    public record Files(
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /// @param isInsecure whether certificates of members are accepted without a check
    /// @throws IOException if a file is not usable; the message has its name and the reason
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
