package io.althing.platform.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.node.Member.MemberView;
import io.althing.platform.TargetNetworks;
import io.althing.platform.address.MemberPorts.Kind;
import io.althing.platform.address.MemberPorts.Port;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The choice of addresses, for two members m1 and m2 in the network 172.18.0.0/16. The client asks
/// m1, which has the address 172.18.0.2.
class AddressesTest {
    private static final String GATEWAY = "172.18.0.1";
    private static final List<MemberView> MEMBERS = List.of(member(1), member(2));

    private static MemberView member(int id) {
        return new MemberView(
                id, "m" + id, List.of("http://m" + id + ":2380"), List.of("http://m" + id + ":2379"), false);
    }

    /// @param advertise the entries, separated by spaces; `#` stands for the member's number
    private static MemberPorts ports(int id, String listen, String advertise, String publishedAt) {
        return new MemberPorts(
                "m" + id,
                false,
                List.of(
                        new Port("etcd", Kind.TCP, listen, 2379, false, ""),
                        new Port("apollo", Kind.HTTP, listen, 8080, false, ""),
                        new Port("redis", Kind.TCP, listen, 6379, false, "")),
                entries(advertise, id),
                entries(publishedAt, id));
    }

    private static List<String> entries(String text, int id) {
        return text.isEmpty() ? List.of() : List.of(text.replace("#", "" + id).split(" ", -1));
    }

    private static Addresses addresses(MemberPorts own, Map<Long, MemberPorts> others) {
        var addresses = new Addresses(() -> 1, () -> MEMBERS);
        addresses.setOwn(
                own,
                new ContainerNetwork(Set.of(InetAddress.ofLiteral(GATEWAY)), TargetNetworks.parse("172.18.0.0/16")));
        addresses.setOthers(others, Set.of(2L));
        return addresses;
    }

    private static Addresses addresses(String listen, String advertise, String publishedAt) {
        return addresses(
                ports(1, listen, advertise, publishedAt), Map.of(2L, ports(2, listen, advertise, publishedAt)));
    }

    private static ClientRoute route(String client, String local, int port, String dialled, boolean isProxied) {
        return new ClientRoute(
                InetAddress.ofLiteral(client),
                new InetSocketAddress(InetAddress.ofLiteral(local), port),
                ServerAddress.ofAuthority("http", dialled),
                isProxied);
    }

    private static String all(AdvertisedPort port, ClientRoute route) {
        return MEMBERS.stream()
                .map(each -> port.of(each, route).map(ServerAddress::url).orElse("none"))
                .collect(Collectors.joining(" "))
                .replace("http://", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # client   | port   | dialled         | --advertise | --published-at | m1 and m2
            172.18.0.9 | apollo | m1:8080         | ''          | ''             | m1:8080 m2:8080
            172.18.0.9 | apollo | 172.18.0.2:8080 | ''          | ''             | 172.18.0.2:8080 m2:8080
            172.18.0.9 | apollo | balancer:8080   | ''          | ''             | balancer:8080 none
            172.18.0.9 | apollo | m1:9000         | ''          | ''             | m1:9000 none
            172.18.0.9 | apollo | 0.0.0.0:8080    | ''          | ''             | 172.18.0.2:8080 m2:8080
            172.18.0.9 | redis  | ''              | ''          | 127.0.0.1+#0   | 172.18.0.2:6379 m2:6379
            172.18.0.1 | redis  | ''              | ''          | 127.0.0.1+#0   | 127.0.0.1:6389 127.0.0.1:6399
            172.18.0.2 | redis  | ''              | ''          | 127.0.0.1+#0   | 127.0.0.1:6389 127.0.0.1:6399
            172.18.0.1 | redis  | ''              | ''          | ''             | 172.18.0.2:6379 m2:6379
            172.18.0.1 | apollo | laptop:1234     | ''          | 127.0.0.1+#0   | laptop:1234 laptop:8100
            172.18.0.1 | apollo | 172.18.0.2:8080 | ''          | 127.0.0.1+#0   | 172.18.0.2:8080 m2:8080
            10.0.0.9   | redis  | ''              | ''          | 127.0.0.1+#0   | 172.18.0.2:6379 m2:6379
            10.0.0.9   | redis  | ''              | ''          | 10.0.0.5+#0    | 10.0.0.5:6389 10.0.0.5:6399
            172.18.0.1 | redis  | ''              | a#          | 127.0.0.1      | a1:6379 a2:6379
            172.18.0.9 | apollo | upstream        | https://p/# | ''             | https://p/1 https://p/2
            172.18.0.9 | redis  | ''              | https://p/# | ''             | p:6379 p:6379
            172.18.0.9 | redis  | ''              | a redis@b:# | ''             | b:1 b:2
            172.18.0.9 | redis  | ''              | fd00::#     | ''             | [fd00::1]:6379 [fd00::2]:6379
            10.1.0.9   | redis  | '' | 10.1.0.0/16=b 10.0.0.0/8=redis@c a | ''   | b:6379 b:6379
            10.2.0.9   | redis  | '' | 10.1.0.0/16=b 10.0.0.0/8=redis@c a | ''   | c:6379 c:6379
            fd00::9    | redis  | '' | 10.1.0.0/16=b 10.0.0.0/8=redis@c a | ''   | a:6379 a:6379
            """)
    void aClientGetsAddressesThatWorkFromWhereItIs(
            String client, String port, String dialled, String advertise, String publishedAt, String expected) {
        var route = route(client, "172.18.0.2", port.equals("redis") ? 6379 : 8080, dialled, false);
        assertThat(all(addresses("0.0.0.0", advertise, publishedAt).port(port), route))
                .isEqualTo(expected);
    }

    @Test
    void anotherPortIsAtTheHostThatTheClientHasDialled() {
        var route = route(GATEWAY, "172.18.0.2", 8080, "laptop:1234", false);
        assertThat(all(addresses("0.0.0.0", "", "127.0.0.1+#0").otherPort("redis"), route))
                .isEqualTo("laptop:6389 laptop:6399");
    }

    @Test
    void aMemberThatHasNotToldItsPortsIsAssumedToHaveTheSame() {
        Addresses addresses = addresses(ports(1, "0.0.0.0", "", "127.0.0.1"), Map.of());
        assertThat(all(addresses.port("redis"), route("172.18.0.9", "172.18.0.2", 6379, "", false)))
                .isEqualTo("172.18.0.2:6379 m2:6379");
        assertThat(all(addresses.port("redis"), route(GATEWAY, "172.18.0.2", 6379, "", false)))
                .isEqualTo("127.0.0.1:6379 none");
    }

    @Test
    void noClientGetsAWildcardOrALoopbackAddressThatItCannotUse() {
        List<String> wrong = new ArrayList<>();
        for (String listen : List.of("0.0.0.0", "::", "127.0.0.1", "::1", "172.18.0.2")) {
            for (String advertise : List.of("", "a#", "10.0.0.0/8=a", "redis@a:1")) {
                Addresses addresses = addresses(listen, advertise, "");
                for (ClientRoute route : routes()) {
                    boolean mayBeLoopback = !route.isRemote()
                            || route.dialled() != null
                                    && ServerAddress.isLoopback(route.dialled().host());
                    everyAddress(addresses, route)
                            .filter(host ->
                                    ServerAddress.isWildcard(host) || ServerAddress.isLoopback(host) && !mayBeLoopback)
                            .forEach(host -> wrong.add(host + " at " + listen + " " + advertise + " for " + route));
                }
            }
        }
        assertThat(wrong).isEmpty();
    }

    private static List<ClientRoute> routes() {
        List<ClientRoute> all = new ArrayList<>(List.of(ClientRoute.ANY));
        for (String client : List.of("127.0.0.1", GATEWAY, "10.0.0.9", "fd00::9")) {
            for (String local : List.of("127.0.0.1", "172.18.0.2")) {
                for (String dialled : List.of("", "0.0.0.0:8080", "[::]:8080", "localhost:8080", "m1:8080", "other")) {
                    all.add(route(client, local, 8080, dialled, false));
                    all.add(route(client, local, 8080, dialled, true));
                }
            }
        }
        return all;
    }

    private static Stream<String> everyAddress(Addresses addresses, ClientRoute route) {
        Stream<String> ofPorts = Stream.of(addresses.port("apollo"), addresses.otherPort("redis"))
                .flatMap(port -> MEMBERS.stream()
                        .flatMap(each -> Stream.of(port.own(route), port.of(each, route), port.anyOf(each, route))))
                .flatMap(Optional::stream)
                .map(ServerAddress::host);
        return Stream.concat(ofPorts, addresses.all(route).stream().map(Addresses.Advertised::host));
    }

    @Test
    void aSingleMemberShowsNoWildcardAsItsPeerUrl() {
        List<String> clients = List.of("http://10.0.0.1:2379");
        var wildcard = new MemberView(1, "m", List.of("http://0.0.0.0:2380"), clients, false);
        var loopback = new MemberView(1, "m", List.of("http://localhost:2380"), clients, false);
        assertThat(Addresses.peerUrls(wildcard)).containsExactly("http://10.0.0.1:2380");
        assertThat(Addresses.peerUrls(loopback)).containsExactly("http://localhost:2380");
        assertThat(Addresses.nodeUrls(loopback)).containsExactly("http://10.0.0.1:2380");
    }

    @Test
    void theGatewaysAreReadFromTheTablesOfLinux() {
        String gateway = ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN ? "010012AC" : "AC120001";
        String zero = "0".repeat(32);
        assertThat(MachineNetwork.gateways(
                        rows(
                                "Iface Destination Gateway Flags RefCnt Use Metric Mask",
                                "eth0 00000000 " + gateway + " 0003 0 0 0 00000000",
                                "eth0 000012AC 00000000 0001 0 0 0 0000FFFF"),
                        rows(
                                zero + " 00 " + zero + " 00 fd000000000000000000000000000001",
                                zero + " 00 " + zero + " 00 " + zero)))
                .containsExactlyInAnyOrder(InetAddress.ofLiteral(GATEWAY), InetAddress.ofLiteral("fd00::1"));
    }

    private static List<String[]> rows(String... lines) {
        return Stream.of(lines).map(line -> line.split(" ", -1)).toList();
    }
}
