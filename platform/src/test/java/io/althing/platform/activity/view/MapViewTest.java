package io.althing.platform.activity.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.UsedName;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MapViewTest {
    private static NameUse use(String application, String user, String address, String kind, String name) {
        return NameUse.newBuilder()
                .setClient(ClientIdentity.newBuilder()
                        .setApplication(application)
                        .setUser(user)
                        .setAddress(address))
                .setName(UsedName.newBuilder().setKind(kind).setName(ByteString.copyFromUtf8(name)))
                .setType(NameUse.Type.READ)
                .setRequests(1)
                .build();
    }

    private static List<String> map(Stream<NameUse> uses) {
        return MapView.applications(uses.toList(), "").stream()
                .map(each -> each.getName() + ": "
                        + each.getUsesList().stream()
                                .map(use -> use.getName().getName().toStringUtf8() + "=" + use.getRequests())
                                .collect(Collectors.joining(" ")))
                .toList();
    }

    @Test
    void anUnnamedClientJoinsOnlyTheSingleApplicationOfItsUserAndHost() {
        assertThat(map(Stream.of(
                        use("orders", "", "10.0.0.1", "config", "a"),
                        use("", "", "10.0.0.1", "redis-key", "joins"),
                        use("", "ann", "10.0.0.1", "key", "other-user"),
                        use("orders", "", "10.0.0.2", "config", "a"),
                        use("billing", "", "10.0.0.2", "config", "b"),
                        use("", "anonymous@dns", "10.0.0.3", "service", "no-login"),
                        use("", "", "10.0.0.2", "key", "ambiguous"),
                        use("billing", "", "127.0.0.1", "config", "b"),
                        use("", "", "127.0.0.1", "key", "local"))))
                .containsExactly(
                        "10.0.0.2: ambiguous=1",
                        "10.0.0.3: no-login=1",
                        "127.0.0.1: local=1",
                        "ann: other-user=1",
                        "billing: b=2",
                        "orders: a=2 joins=1");
    }

    @Test
    void aSummaryJoinsTheNamesOfItsPrefix() {
        NameUse.Builder summary =
                use("orders", "", "", "key", "sess:").toBuilder().setRequests(500);
        summary.getNameBuilder().setIsPrefix(true).setIsSummary(true);
        Stream<NameUse> names = IntStream.range(0, 20).mapToObj(i -> use("orders", "", "", "key", "sess:" + i));

        assertThat(map(Stream.concat(names, Stream.of(summary.build())))).containsExactly("orders: sess:=520");
    }

    @Test
    void manyKeysAreSummedUpByTheLongestPrefixesThatFit() {
        Stream<String> names = Stream.concat(
                Stream.of("settings/size"), IntStream.range(0, 40).mapToObj(i -> "users/" + i / 2 + "/field" + i));

        assertThat(map(names.map(name -> use("orders", "", "", "key", name))))
                .containsExactly("orders: settings/size=1 users/=40");
    }
}
