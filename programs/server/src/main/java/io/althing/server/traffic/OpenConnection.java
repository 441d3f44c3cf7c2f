package io.althing.server.traffic;

import io.althing.platform.usage.ClientMeter;
import io.grpc.Attributes;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A connection of a client. Several protocols share the client port, so a connection counts for
/// each protocol that it has used. Any thread; its lock guards changes.
public final class OpenConnection implements AutoCloseable {
    /// On each connection of a gRPC server.
    public static final Attributes.Key<OpenConnection> OF_CALL = Attributes.Key.create("althing-open-connection");

    final String address;
    final long sinceMillis;
    final ClientMeter meter;

    private final Set<OpenConnection> all;
    private volatile List<ProtocolCounts> protocols = List.of();
    private boolean isClosed;

    /// @param address empty for a Unix socket
    OpenConnection(String address, long sinceMillis, ClientMeter meter, Set<OpenConnection> all) {
        this.address = address;
        this.sinceMillis = sinceMillis;
        this.meter = meter;
        this.all = all;
    }

    /// Writes nothing after the first call for a protocol.
    public void uses(ProtocolCounts protocol) {
        if (!protocols.contains(protocol)) {
            add(protocol);
        }
    }

    private synchronized void add(ProtocolCounts protocol) {
        if (!isClosed && !protocols.contains(protocol)) {
            protocols = Stream.concat(protocols.stream(), Stream.of(protocol)).toList();
            protocol.connections.incrementAndGet();
            all.add(this);
        }
    }

    List<ProtocolCounts> protocols() {
        return protocols;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        protocols.forEach(each -> each.connections.decrementAndGet());
        protocols = List.of();
        all.remove(this);
    }
}
