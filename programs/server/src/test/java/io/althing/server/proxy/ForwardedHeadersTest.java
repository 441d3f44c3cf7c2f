package io.althing.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.TargetNetworks;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ForwardedHeadersTest {
    /// @param lines the headers, separated by ` & `. `X-` stands for `X-Forwarded-`
    private static ForwardedHeaders parse(String lines) {
        return ForwardedHeaders.parse(
                name -> Stream.of(lines.replace("X-", "X-Forwarded-").split(" & "))
                        .filter(line -> line.toLowerCase(Locale.ROOT).startsWith(name + ":"))
                        .map(line -> line.substring(name.length() + 1))
                        .toList(),
                TargetNetworks.parse("10.0.0.0/8"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        X-For: 192.0.2.1                                        | 192.0.2.1
        X-For: 127.0.0.1, 192.0.2.1                             | 192.0.2.1
        X-For: 127.0.0.1 & X-For: 192.0.2.1:4711, 10.0.0.2      | 192.0.2.1
        X-For: 10.0.0.3, 10.0.0.2                               | 10.0.0.3
        X-For: 127.0.0.1, unknown, 10.0.0.2                     | none
        X-For: localhost                                        | none
        X-For: 2001:db8::1                                      | 2001:db8::1
        X-For: [2001:db8::1]:80                                 | 2001:db8::1
        X-For: 192.0.2.1, ::ffff:10.0.0.2                       | 192.0.2.1
        Forwarded: for=127.0.0.1, For="[2001:db8::1]:80";by=_a  | 2001:db8::1
        Forwarded: for=127.0.0.1, for=192.0.2.1;x="a,for=::1"   | 192.0.2.1
        Forwarded: for=192.0.2.1 & Forwarded: for=10.0.0.2      | 192.0.2.1
        Forwarded: for=127.0.0.1, for=_hidden                   | none
        Forwarded: for=127.0.0.1, proto=https                   | none
        Forwarded: for=192.0.2.1 & X-For: 192.0.2.1             | 192.0.2.1
        """)
    void theClientIsTheNearestAddressThatIsNoTrustedProxy(String headers, String expected) {
        var client = parse(headers).client();
        assertThat(client == null ? "none" : NetUtil.toAddressString(client)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        X-For: 192.0.2.1                                               | http://own
        X-Proto: https & X-Host: a.example & X-Prefix: /a/b/           | https://a.example/a/b
        X-Proto: https & X-Host: a.example & X-Port: 443 & X-Prefix: / | https://a.example
        X-Proto: WSS & X-Port: 8443                                    | https://own:8443
        X-Host: forged, [::1]:81 & X-Port: 80                          | http://[::1]:81
        Forwarded: host=forged, for=192.0.2.1;host="a:81";proto=https, for=10.0.0.2;host=inner | https://a:81
        """)
    void theDialledAddressHasSchemeHostPortAndPath(String headers, String expected) {
        assertThat(parse(headers).dialled("http", "own").url()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Forwarded: for=127.0.0.1 & X-For: 192.0.2.1",
                "Forwarded: for=192.0.2.1 & X-For: unknown",
                "Forwarded: for=127.0.0.1;x=\", for=192.0.2.1",
                "Forwarded: for=127.0.0.1;x=\", for=\"[::2]\"",
                "Forwarded: for",
                "X-Proto: javascript",
                "X-Host: a/b",
                "X-Host: a@b",
                "X-Port: 65536",
                "X-Prefix: //evil.example",
                "X-Prefix: /a?b"
            })
    void malformedAndContradictoryHeadersAreRefused(String headers) {
        assertThatThrownBy(() -> parse(headers)).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "=forwarded", "10.0.0.1=http", "a.example=forwarded", "::/0=proxy-protocol"})
    void aSettingMustNameANetworkAndAKind(String entry) {
        assertThatThrownBy(() -> TrustedProxies.parse(List.of(entry))).hasMessageStartingWith("has \"");
    }
}
