package io.althing.acceptance.reach;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.acceptance.reach.client.ClientKind;
import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Runs each protocol's real client through the ways that need no container engine. The tests of
/// the image and the chart run the other ways.
@EnabledOnOs(OS.LINUX)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class ReachabilityTest {
    private static final int MEMBERS = 3;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void everyProtocolOfTheServerHasAClientAndEveryCellIsDocumented() throws Exception {
        assertThat(Stream.of(ClientKind.values()).map(ClientKind::protocol))
                .containsAll(ProtocolModules.installed().stream()
                        .map(ProtocolModule::name)
                        // The protocol of the server's own tests is no part of the product.
                        .filter(name -> !name.equals("lines"))
                        .toList());
        var documented = DocumentedMatrix.read();
        for (ClientKind client : ClientKind.values()) {
            Stream.of(Way.values()).forEach(way -> documented.cell(client.id(), way));
        }
    }

    @Test
    void clientsThatNeedNoDownloadReachOneMemberThroughTheProxyProtocol() throws Exception {
        String[] others = Stream.of(ClientKind.values())
                .filter(each -> each.project() != null || each == ClientKind.DNS_UDP)
                .map(ClientKind::id)
                .toArray(String[]::new);
        try (var site = new Site(folder, Way.PROXY_PROTOCOL, 1);
                ClientProbe probe = site.start().without(others)) {
            probe.assertAsDocumented();
            assertThat(site.statusFor("rebound.example")).isEqualTo("421");
            assertThat(site.statusFor("althing")).isEqualTo("200");
        }
    }

    @Test
    @Tag("thorough")
    void direct() throws Exception {
        judge(Way.DIRECT);
    }

    @Test
    @Tag("thorough")
    void ipv6() throws Exception {
        judge(Way.IPV6);
    }

    @Test
    @Tag("thorough")
    void tcpBalancer() throws Exception {
        judge(Way.BALANCER);
    }

    @Test
    @Tag("thorough")
    void proxyProtocol() throws Exception {
        judge(Way.PROXY_PROTOCOL);
    }

    @Test
    @Tag("thorough")
    void httpProxy() throws Exception {
        judge(Way.HTTP_PROXY);
    }

    private void judge(Way way) throws Exception {
        try (var site = new Site(folder, way, MEMBERS);
                ClientProbe probe = site.start()) {
            var softly = new SoftAssertions();
            softly.check(probe::assertAsDocumented);
            for (int member = 0; member < MEMBERS; member++) {
                if (member > 0) {
                    site.restart(member - 1);
                }
                site.kill(member);
                softly.check(probe::assertAsDocumentedWithoutAMember);
            }
            softly.assertAll();
        }
    }
}
