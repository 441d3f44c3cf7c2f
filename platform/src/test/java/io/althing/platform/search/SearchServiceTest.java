package io.althing.platform.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.SoloMember;
import io.althing.store.auth.Caller;
import io.althing.store.data.Bytes;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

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
}
