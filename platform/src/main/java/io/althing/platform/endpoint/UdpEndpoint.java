package io.althing.platform.endpoint;

import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolSetting;
import io.netty.channel.ChannelHandler;
import java.util.List;
import java.util.function.Supplier;

/// Ports for UDP. Senders of datagrams can forge their address, and nothing is encrypted.
///
/// @param listen the setting that holds the URLs, one of the module's own
/// @param handlers makes the handler of each port, which receives Netty's `DatagramPacket`s. It
///     runs on the event loop of all clients and must not block
public record UdpEndpoint(ProtocolSetting<List<ListenUrl>> listen, Supplier<ChannelHandler> handlers) {}
