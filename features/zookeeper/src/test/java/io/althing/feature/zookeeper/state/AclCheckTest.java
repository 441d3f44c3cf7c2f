package io.althing.feature.zookeeper.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.auth.AuthState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AclCheckTest {
    private static final Identity ANN = new Identity("digest", "ann:hash");
    private static final AclEntry READ_BY_ALL = new AclEntry(AclEntry.READ, "world", "anyone");

    private static AclEntry all(String scheme, String id) {
        return new AclEntry(AclEntry.ALL, scheme, id);
    }

    @Test
    void oneMatchingEntryWithThePermissionIsEnough() {
        var acl = List.of(READ_BY_ALL, all("digest", "ann:hash"));

        assertThat(AclCheck.isAllowed(acl, AclEntry.READ, List.of(), AuthState.OFF))
                .isTrue();
        assertThat(AclCheck.isAllowed(acl, AclEntry.WRITE, List.of(TreeFixture.ADDRESS), AuthState.OFF))
                .isFalse();
        assertThat(AclCheck.isAllowed(acl, AclEntry.WRITE, List.of(TreeFixture.ADDRESS, ANN), AuthState.OFF))
                .isTrue();
        assertThat(AclCheck.isAllowed(acl, AclEntry.WRITE, List.of(new Identity("sasl", "ann:hash")), AuthState.OFF))
                .isFalse();
    }

    @Test
    void theSuperUserMayDoEverything() {
        var acl = List.of(all("digest", "ann:hash"));
        assertThat(AclCheck.isAllowed(acl, AclEntry.ADMIN, List.of(new Identity("super", "")), AuthState.OFF))
                .isTrue();
    }

    @Test
    void authStandsForTheUsersOfTheClient() {
        var auth = List.of(all("auth", ""), READ_BY_ALL, all("auth", ""));

        assertThat(AclCheck.resolve(auth, List.of(TreeFixture.ADDRESS, ANN, new Identity("x509", "CN=a"))))
                .containsExactly(all("digest", "ann:hash"), all("x509", "CN=a"), READ_BY_ALL);
        assertThat(AclCheck.resolve(auth, List.of(TreeFixture.ADDRESS, new Identity("super", ""))))
                .isNull();
    }

    @Test
    void aLongAclIsInvalid() {
        var identities = IntStream.range(0, 100)
                .mapToObj(i -> new Identity("digest", "user" + i + ":hash"))
                .toList();
        assertThat(AclCheck.resolve(distinct("auth", "", 10), identities)).hasSize(1_000);
        assertThat(AclCheck.resolve(distinct("auth", "", 11), identities)).isNull();
        assertThat(AclCheck.resolve(distinct("world", "anyone", 1_000), List.of()))
                .hasSize(1_000);
        assertThat(AclCheck.resolve(distinct("world", "anyone", 1_001), List.of()))
                .isNull();
    }

    private static List<AclEntry> distinct(String scheme, String id, int count) {
        return IntStream.range(0, count)
                .mapToObj(permissions -> new AclEntry(permissions, scheme, id))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "world, anyone, true",
        "world, ann, false",
        "digest, ann:hash, true",
        "digest, ann, false",
        "digest, a:b:c, false",
        "ip, 10.0.0.1, true",
        "ip, 10.0.0.0/8, true",
        "ip, 10.0.0.0/33, false",
        "ip, 10.0.0.0/, false",
        "ip, 10.0.0.0/-1, false",
        "ip, 10.0, false",
        "ip, 10.0.0.256, false",
        "ip, example.com, false",
        "ip, ::1/128, true",
        "ip, fe80::1%eth0, false",
        "x509, CN=ann, true",
        "sasl, ann, true",
        "super, ann, false",
        "unknown, ann, false"
    })
    void entriesAreValidated(String scheme, String id, boolean isValid) {
        var acl = List.of(all(scheme, id));
        assertThat(AclCheck.resolve(acl, List.of())).isEqualTo(isValid ? acl : null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.1.2.3", "10.1.2.3/32", "10.1.2.0/30", "10.0.0.0/8", "10.9.9.9/8", "0.0.0.0/0"})
    void networksContainTheClient(String network) {
        assertThat(IpNetwork.contains(network, "10.1.2.3")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.1.2.4", "10.1.2.2/32", "10.1.2.4/30", "11.0.0.0/8", "::/0", "10.1.2.3/x", "nonsense"})
    void networksDoNotContainTheClient(String network) {
        assertThat(IpNetwork.contains(network, "10.1.2.3")).isFalse();
    }

    @Test
    void addressesOfVersionSixHaveSeveralForms() {
        assertThat(IpNetwork.contains("2001:db8::/32", "2001:db8:0:0:0:0:0:1")).isTrue();
        assertThat(IpNetwork.contains("2001:db8::/32", "2001:db9::1")).isFalse();
    }
}
