package io.althing.protocol.seata;

import io.althing.feature.transactions.TransactionsFeature;
import io.althing.platform.SoloServer;
import io.althing.platform.settings.ProtocolSetting;
import java.io.IOException;
import java.util.Map;

/// The protocol over one member on a free port.
final class SeataFixture extends SoloServer {
    private final int port;

    SeataFixture(Map<ProtocolSetting<?>, String> given) throws IOException {
        start(new TransactionsFeature());
        port = listen(start(new SeataProtocolModule(), given).tcpEndpoints().getFirst())
                .getPort();
    }

    int port() {
        return port;
    }
}
