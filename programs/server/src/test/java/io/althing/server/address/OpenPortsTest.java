package io.althing.server.address;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.althing.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class OpenPortsTest {
    /// Returns what a member logs whose client port has this address. No port is opened.
    private static List<String> warnings(String host, boolean isAuthOn) throws Exception {
        var ports = new OpenPorts(ServerConfig.of(List.of()), () -> isAuthOn);
        ports.addClientPort(new InetSocketAddress(InetAddress.ofLiteral(host), 17), false);
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        Logger logger = (Logger) LoggerFactory.getLogger(OpenPorts.class);
        logger.setLevel(Level.WARN);
        logger.addAppender(logged);
        try {
            ports.warnIfUnprotected();
        } finally {
            logger.detachAppender(logged);
        }
        // Members of other tests in this JVM use the same logger.
        return List.copyOf(logged.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains("etcd:17 "))
                .toList();
    }

    @Test
    void aPortBeyondLoopbackWithoutAuthenticationCausesAWarning() throws Exception {
        assertThat(warnings("0.0.0.0", false)).singleElement().asString().startsWith("event=no_authentication");
        assertThat(warnings("10.0.0.1", false)).hasSize(1);
        assertThat(warnings("10.0.0.1", true)).isEmpty();
        assertThat(warnings("127.0.0.1", false)).isEmpty();
        assertThat(warnings("::1", false)).isEmpty();
    }
}
