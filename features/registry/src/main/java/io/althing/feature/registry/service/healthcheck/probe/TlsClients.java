package io.althing.feature.registry.service.healthcheck.probe;

import io.althing.feature.registry.state.model.CheckDefinition;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;

/// Creates the TLS handlers for the connections of health checks. The server must have a
/// certificate that the JVM trusts, unless the check sets `tls-skip-verify`.
final class TlsClients {
    private record Kind(boolean isHttp2, boolean isVerified) {}

    /// The contexts are cached, because loading the trusted certificates is slow.
    private final Map<Kind, SslContext> contexts = new ConcurrentHashMap<>();

    SslHandler handler(CheckDefinition definition, ProbeTarget target, boolean isHttp2) throws IOException {
        boolean isVerified = !"true".equals(definition.options().get("tls-skip-verify"));
        var kind = new Kind(isHttp2, isVerified);
        SslContext context = contexts.get(kind);
        if (context == null) {
            context = context(kind);
            contexts.put(kind, context);
        }
        String name = definition.options().getOrDefault("tls-server-name", target.host());
        return context.newHandler(ByteBufAllocator.DEFAULT, name, target.port());
    }

    private static SslContext context(Kind kind) throws SSLException {
        var builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (kind.isHttp2()) {
            builder.ciphers(Http2SecurityUtil.CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            Protocol.ALPN,
                            SelectorFailureBehavior.NO_ADVERTISE,
                            SelectedListenerFailureBehavior.ACCEPT,
                            ApplicationProtocolNames.HTTP_2));
        }
        if (!kind.isVerified()) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE).endpointIdentificationAlgorithm(null);
        }
        return builder.build();
    }
}
