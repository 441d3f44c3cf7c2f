package io.althing.server.proxy;

import io.althing.node.transport.NettyChannels;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Tells the operator about proxies that are not set up as the member expects. Any client can cause
/// these lines, so each kind is logged at most once in an hour. Thread-safe.
final class ProxyWarnings {
    private static final System.Logger LOG = System.getLogger(ProxyWarnings.class.getName());
    private static final long QUIET_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final Map<String, Long> LAST_NANOS = new ConcurrentHashMap<>();

    private ProxyWarnings() {}

    /// @param kind what the other end has sent, as `--trusted-proxy` names it
    static void notTrusted(Channel channel, String kind) {
        if (NettyChannels.remoteAddress(channel) instanceof InetSocketAddress sender && isDue(kind)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=proxy_not_trusted from={0} note=\"{2}; if this is your proxy, pass"
                            + " --trusted-proxy={0}={1}\"",
                    sender.getAddress().getHostAddress(),
                    kind,
                    kind.equals(TrustedProxies.FORWARDED)
                            ? "the forwarded headers of its requests are ignored"
                            : "its connections begin with the PROXY protocol, and are closed");
        }
    }

    static void malformed(Channel channel) {
        if (NettyChannels.remoteAddress(channel) instanceof InetSocketAddress sender && isDue("malformed")) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "event=proxy_header_malformed from={0} note=\"the connection is closed; let the balancer send"
                            + " version 1 or 2 of the PROXY protocol, with at most 4 KiB of extensions\"",
                    sender.getAddress().getHostAddress());
        }
    }

    private static boolean isDue(String kind) {
        long now = System.nanoTime();
        Long last = LAST_NANOS.putIfAbsent(kind, now);
        return last == null || (now - last >= QUIET_NANOS && LAST_NANOS.replace(kind, last, now));
    }
}
