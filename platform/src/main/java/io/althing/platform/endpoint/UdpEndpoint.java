package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.function.Supplier;

/// Declares UDP ports for a protocol. Do not trust the source address of a datagram, because
/// senders can forge it. Nothing is encrypted.
///
/// @param listen the module's setting that holds the URLs to listen on
/// @param handlers creates the handler for each port, which receives Netty's `DatagramPacket`s. It
///     runs on an event loop that many clients share, and must not block
public record UdpEndpoint(ProtocolSetting<List<ListenUrl>> listen, Supplier<ChannelHandler> handlers) {}
