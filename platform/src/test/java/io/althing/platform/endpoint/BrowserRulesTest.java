package io.althing.platform.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrowserRulesTest {
    private static final InetSocketAddress LOOPBACK = new InetSocketAddress("127.0.0.1", 2379);

    private final BrowserRules rules = new BrowserRules(List.of(), List.of("own.example"), List.of("https://friend"));

    private int status(String method, Map<String, String> headers) {
        var denial = rules.check(method, headers::get, LOOPBACK, false);
        return denial == null ? 200 : denial.status();
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:2379, 200",
        "a.LOCALHOST, 200",
        "10.0.0.1:80, 200",
        "[::1]:2379, 200",
        "Own.Example:1, 200",
        "'', 200",
        "evil.example, 421",
        "127.0.0.1.evil.example, 421",
        "localhost.evil.example, 421",
        "evillocalhost, 421"
    })
    void aPortOnLoopbackAcceptsItsOwnNames(String host, int status) {
        assertThat(status("GET", Map.of("Host", host))).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "althing:2379, 200",
        "shop-althing-1, 200",
        "althing.shop_default, 200",
        "althing.default, 200",
        "althing.kube-system, 200",
        "althing.shop.svc, 200",
        "althing-0.althing.shop.svc.cluster.local.:2379, 200",
        "host.docker.internal, 200",
        "althing.dns.podman, 200",
        "172.17.0.2:8500, 200",
        "localhost, 200",
        "own.example, 200",
        "evil.example, 421",
        "evil.example., 421",
        "ai., 421",
        "althing.shop, 421",
        "a-b.evil-site.com, 421",
        "althing.default.svc.evil.example, 421",
        "evil.xn--p1ai, 421"
    })
    void aGuardedPortAcceptsOnlyNamesThatNoStrangerCanRegister(String host, int status) {
        var guarded = new BrowserRules(List.of(), List.of("own.example"), List.of(), true);
        var wildcard = new InetSocketAddress(2379);
        var denial = guarded.check("GET", Map.of("Host", host)::get, wildcard, false);
        assertThat(denial == null ? 200 : denial.status()).isEqualTo(status);
        assertThat(guarded.withLogins().check("GET", Map.of("Host", host)::get, wildcard, false))
                .isNull();
    }

    @Test
    void otherPortsAcceptTheNamesOfServicesAndContainers() {
        Map<String, String> headers = Map.of("Host", "althing.default.svc:2379");
        assertThat(rules.check("GET", headers::get, new InetSocketAddress(2379), false))
                .isNull();
        assertThat(rules.check("GET", headers::get, LOOPBACK, true)).isNull();
        assertThat(new BrowserRules(List.of("*"), List.of(), List.of()).check("GET", headers::get, LOOPBACK, false))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "POST, https://evil, 403",
        "PUT, https://evil, 403",
        "DELETE, null, 403",
        "POST, http://localhost:8080, 403",
        "POST, http://localhost:2379, 200",
        "POST, https://friend, 200"
    })
    void pagesOfOtherOriginsChangeNothing(String method, String origin, int status) {
        assertThat(status(method, Map.of("Host", "localhost:2379", "Origin", origin)))
                .isEqualTo(status);
    }

    @Test
    void anotherSiteMayLinkToAPageButNotEmbedIt() {
        assertThat(status("GET", Map.of("Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", "image")))
                .isEqualTo(403);
        assertThat(status("GET", Map.of("Sec-Fetch-Site", "cross-site", "Sec-Fetch-Dest", "document")))
                .isEqualTo(200);
        assertThat(status("GET", Map.of("Sec-Fetch-Site", "same-origin", "Sec-Fetch-Dest", "script")))
                .isEqualTo(200);
    }
}
