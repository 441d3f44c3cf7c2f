package io.althing.server.traffic;

import io.althing.platform.usage.ClientMeter;
import io.grpc.Attributes;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// An open client connection in the traffic statistics. Several protocols share the client port, so
/// a connection is counted for every protocol that it has used. Thread-safe.
public final class OpenConnection implements AutoCloseable {
    /// The key under which the attributes of a gRPC connection, and of its calls, hold this object.
    public static final Attributes.Key<OpenConnection> OF_CALL = Attributes.Key.create("althing-open-connection");

    final Supplier<String> address;
    final long sinceMillis;
    final ClientMeter meter;

    private final Set<OpenConnection> all;
    private volatile List<ProtocolCounts> protocols = List.of();
    private boolean isClosed;

    /// Creates a connection that has not used any protocol yet.
    ///
    /// @param address returns the client's IP address, which a proxy may name later; empty for a
    ///     Unix socket
    OpenConnection(Supplier<String> address, long sinceMillis, ClientMeter meter, Set<OpenConnection> all) {
        this.address = address;
        this.sinceMillis = sinceMillis;
        this.meter = meter;
        this.all = all;
    }

    /// Records that this connection uses a protocol. Repeated calls for the same protocol are cheap
    /// and change nothing.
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
