package io.althing.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.althing.server.AlthingServer;
import io.althing.server.address.PlaintextListener;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class PlaintextListenerTest {
    private static final List<String> OPEN = List.of(
            "--listen-client-urls=http://0.0.0.0:0",
            "--advertise-client-urls=http://127.0.0.1:1",
            "--listen-peer-urls=http://0.0.0.0:0",
            "--initial-advertise-peer-urls=http://127.0.0.1:1",
            "--listen-metrics-urls=http://0.0.0.0:0");

    @TempDir
    Path directory;

    @Test
    void unencryptedPortsAreServedAndLoggedOnce() throws Exception {
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        Logger logger = (Logger) LoggerFactory.getLogger(PlaintextListener.class);
        logger.setLevel(Level.WARN);
        logger.addAppender(logged);
        try (AlthingServer server = AlthingServer.start(config(OPEN), (reason, cause) -> {
                    throw new AssertionError(reason, cause);
                });
                HttpClient http = HttpClient.newHttpClient()) {
            int port = server.metricsAddresses().getFirst().getPort();
            HttpRequest page = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                    .build();
            assertThat(http.send(page, HttpResponse.BodyHandlers.ofString()).body())
                    .contains("althing_plaintext_listener{side=\"client\",url=\"http://0.0.0.0:0\"} 1")
                    .contains("althing_plaintext_listener{side=\"peer\",url=\"http://0.0.0.0:0\"} 1");
        } finally {
            logger.detachAppender(logged);
        }
        assertThat(logged.list)
                .singleElement()
                .extracting(ILoggingEvent::getFormattedMessage, InstanceOfAssertFactories.STRING)
                .contains("event=plaintext_listener urls=http://0.0.0.0:0 ")
                .contains("listen on https");
    }

    @Test
    void loopbackAndTlsCauseNoWarning() throws Exception {
        assertThat(PlaintextListener.of(config(List.of()))).isEmpty();
        assertThat(PlaintextListener.of(config(List.of(
                        "--listen-client-urls=https://0.0.0.0:0,http://127.0.0.2:0,http://[::1]:0", "--auto-tls"))))
                .isEmpty();
        assertThat(PlaintextListener.of(config(List.of("--listen-client-urls=http://192.0.2.1:0"))))
                .containsExactly(new PlaintextListener("client", "http://192.0.2.1:0"));
    }

    private ServerConfig config(List<String> flags) throws UsageException {
        List<String> all = new ArrayList<>(flags);
        all.add("--data-dir=" + directory.resolve("data"));
        return ServerConfig.of(all);
    }
}
