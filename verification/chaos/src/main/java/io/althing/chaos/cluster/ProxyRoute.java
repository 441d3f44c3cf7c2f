package io.althing.chaos.cluster;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The traffic from one member to another, over connections that either of them opened.
final class ProxyRoute {
    private final Set<ProxyStream> proxyStreams = ConcurrentHashMap.newKeySet();
    private volatile NetworkConditions conditions = NetworkConditions.NORMAL;

    NetworkConditions conditions() {
        return conditions;
    }

    void add(ProxyStream proxyStream) {
        proxyStreams.add(proxyStream);
        // The link may have been cut meanwhile.
        if (conditions.delivery() == NetworkConditions.Delivery.REFUSED) {
            proxyStream.hangUp();
        }
    }

    void remove(ProxyStream proxyStream) {
        proxyStreams.remove(proxyStream);
    }

    void setConditions(NetworkConditions next) {
        conditions = next;
        for (ProxyStream proxyStream : proxyStreams) {
            // A stream that has lost bytes can no longer be decoded. Close it, so that the members reconnect.
            boolean isUseless = next.delivery() != NetworkConditions.Delivery.LOST && proxyStream.hasLost();
            if (isUseless || next.delivery() == NetworkConditions.Delivery.REFUSED) {
                proxyStream.hangUp();
            }
            proxyStream.conditionsChanged();
        }
    }
}
