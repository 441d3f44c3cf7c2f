package io.althing.platform.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.SoloMember;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.util.HashSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SearchServiceTest {
    @Test
    void aSearchGivesUpOnHiddenNamesWhosePermissionsTakeLong() {
        var slow = new NameSource(
                "slow", (_, _) -> Stream.generate(() -> Bytes.utf8("a")).limit(200), (_, _) -> {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
                    return false;
                });
        try (var member = new SoloMember()) {
            var found = SearchService.find(slow, new NameSource.Scope(member.store(), Caller.of("eve")), "a");
            assertThat(found.getIsPartial()).isTrue();
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aSearchGivesUpOnEndlessNamesOfOtherTeams() {
        var endless = new NameSource("endless", (_, _) -> Stream.generate(() -> Bytes.utf8("shop-a")), (_, _) -> false)
                .withTeamAnywhere();
        try (var member = new SoloMember()) {
            var scope = new NameSource.Scope(member.store(), Caller.of("bank-job"));
            Stream<Bytes> names = endless.ofTeam().apply(scope, "bank");
            assertThat(SearchService.collect(endless, scope, names, "a", new HashSet<>()))
                    .isFalse();
        }
    }
}
