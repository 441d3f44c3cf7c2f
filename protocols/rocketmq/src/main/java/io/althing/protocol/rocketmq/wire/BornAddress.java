package io.althing.protocol.rocketmq.wire;

import io.althing.feature.messaging.state.model.Message;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Keeps the address of a producer's connection in a property of its message. RocketMQ's consumers
/// know this address as `bornHost`.
public final class BornAddress {
    public static final String PROPERTY = "rocketmq.born-address";

    private static final Pattern ADDRESS = Pattern.compile("\\[?([0-9a-fA-F.:]+?)]?:(\\d{1,5})");
    private static final int LENGTH_MAX = 64;
    private static final int PORT_MAX = 0xFFFF;

    private BornAddress() {}

    /// Returns the message with the address. A message whose properties are full stays unchanged.
    public static Message add(Message message, @Nullable SocketAddress producer) {
        return producer instanceof InetSocketAddress address
                ? message.withOptionalProperties(Map.of(PROPERTY, NetUtil.toSocketAddressString(address)))
                : message;
    }

    /// Returns the producer's address, or null if the message has none. Senders that use other
    /// protocols can set the property to any text.
    public static @Nullable InetSocketAddress of(Message message) {
        String text = message.properties().getOrDefault(PROPERTY, "");
        Matcher parts = ADDRESS.matcher(text);
        if (text.length() > LENGTH_MAX || !parts.matches()) {
            return null;
        }
        InetAddress ip = NetUtil.createInetAddressFromIpAddressString(parts.group(1));
        int port = Integer.parseInt(parts.group(2));
        return ip == null || port > PORT_MAX ? null : new InetSocketAddress(ip, port);
    }
}
