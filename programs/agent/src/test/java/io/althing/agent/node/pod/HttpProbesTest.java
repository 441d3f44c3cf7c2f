package io.althing.agent.node.pod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.server.tls.TestAuthority;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.nio.file.Path;
import javax.net.ServerSocketFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HttpProbesTest {
    @ParameterizedTest
    @CsvSource({
        "HTTP, HTTP/1.0 503, statuscode: 503",
        "HTTPS, HTTP/1.1 404 Not Found, statuscode: 404",
        "HTTP, SSH-2.0-OpenSSH, the response is not HTTP",
        "HTTP, '', the response is not HTTP"
    })
    void aProbeSendsItsHeadersAndNeedsOnlyTheStatusCode(
            String scheme, String response, String event, @TempDir Path folder) throws Exception {
        var authority = TestAuthority.in(folder, "ca");
        var sockets = scheme.equals("HTTPS")
                ? authority
                        .clientContext(authority.issue("pod", TestAuthority.Wanted.of("pod", "other")))
                        .getServerSocketFactory()
                : ServerSocketFactory.getDefault();
        try (var pods = new TestPods(folder);
                var server = sockets.createServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            server.setSoTimeout(30_000);
            PodWorker pod = pods.start("""
                    containers:
                    - name: a
                      command: [sleep, '600']
                      livenessProbe:
                        timeoutSeconds: 30
                        httpGet: {scheme: %s, host: 127.0.0.1, port: %d, path: 'a b',
                          httpHeaders: [{name: host, value: shop}, {name: X-Name, value: 商店}]}
                    """.formatted(scheme, server.getLocalPort()));
            try (var socket = server.accept()) {
                var request = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
                assertThat(request.lines().takeWhile(line -> !line.isEmpty()).toList())
                        .containsExactly(
                                "GET /a b HTTP/1.1",
                                "Accept: */*",
                                "Connection: close",
                                "Host: shop",
                                "User-Agent: kube-probe/1.34",
                                "X-Name: 商店");
                socket.getOutputStream().write(response.getBytes(UTF_8));
            }
            TestPods.await(pod, () -> pods.eventTexts().toString().contains(event));
        }
    }
}
