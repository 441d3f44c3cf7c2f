package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.LocalDateTime;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class HttpWireTest {
    /// The search for interference compares archives by their lengths. In a ZIP file, the two bytes
    /// of the time 16:06:04 are one character of UTF-8.
    @Test
    void theLengthOfAnArchiveDoesNotDependOnItsTime() throws IOException {
        assertThat(lengthOfArchive("2027-01-01T16:06:04")).isEqualTo(lengthOfArchive("2027-01-01T16:00:04"));
    }

    private static int lengthOfArchive(String time) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().set("Content-Type", "application/zip");
            exchange.sendResponseHeaders(200, 0);
            try (var zip = new ZipOutputStream(exchange.getResponseBody())) {
                var entry = new ZipEntry("file");
                entry.setTimeLocal(LocalDateTime.parse(time));
                zip.putNextEntry(entry);
            }
        });
        server.start();
        try {
            int port = server.getAddress().getPort();
            return SecuredCluster.http(port, "GET", "/", Map.of(), "").text().length();
        } finally {
            server.stop(0);
        }
    }
}
