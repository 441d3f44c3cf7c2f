package io.althing.platform.nativeapi;

import static io.althing.platform.nativeapi.NativeFixture.claimant;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.api.v1.AcquireRequest;
import io.althing.api.v1.AuditGrpc;
import io.althing.api.v1.AuditRecord;
import io.althing.api.v1.ChangeCounterRequest;
import io.althing.api.v1.CounterChange;
import io.althing.api.v1.CountersGrpc;
import io.althing.api.v1.ForceReleaseRequest;
import io.althing.api.v1.ListAuditRequest;
import io.althing.api.v1.ListCountersRequest;
import io.althing.api.v1.ListResourcesRequest;
import io.althing.api.v1.ListResourcesResponse;
import io.althing.api.v1.ListSessionsRequest;
import io.althing.api.v1.ListedResource;
import io.althing.api.v1.LocksGrpc;
import io.althing.api.v1.LookRequest;
import io.althing.api.v1.OpenSessionRequest;
import io.althing.api.v1.Resource;
import io.althing.api.v1.ResourceKind;
import io.althing.api.v1.ResourceState;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Lists of everything that is held, and forced releases.
class ListResponsesTest {
    @RegisterExtension
    final NativeFixture fixture = new NativeFixture();

    private long lastRequest;

    private long open(String label) {
        return fixture.sessions()
                .open(OpenSessionRequest.newBuilder().setLabel(label).build())
                .getSession();
    }

    private AcquireRequest acquire(long session, ResourceKind kind, String name) {
        return AcquireRequest.newBuilder()
                .setClaimant(claimant(session))
                .setRequest(++lastRequest)
                .addResources(Resource.newBuilder().setKind(kind).setName(name))
                .build();
    }

    @Test
    void allKindsAreListedInPagesOfAnySize() {
        long session = open("web");
        List<String> expected = new ArrayList<>();
        for (ResourceKind kind : List.of(ResourceKind.LOCK, ResourceKind.ELECTION)) {
            for (int i = 0; i < 3; i++) {
                fixture.locks().acquire(acquire(session, kind, "name:" + i));
                expected.add(kind + " name:" + i);
            }
        }
        for (int limit = 1; limit <= 7; limit++) {
            List<String> found = new ArrayList<>();
            String page = "";
            do {
                ListResourcesResponse response = fixture.locks()
                        .list(ListResourcesRequest.newBuilder()
                                .setLimit(limit)
                                .setPage(page)
                                .build());
                for (ListedResource each : response.getResourcesList()) {
                    found.add(each.getKind() + " " + each.getName());
                    assertThat(each.getState().getHolders(0).getLabel()).isEqualTo("web");
                }
                page = response.getNextPage();
            } while (!page.isEmpty());
            assertThat(found).isEqualTo(expected);
        }
        assertThat(fixture.locks()
                        .list(ListResourcesRequest.newBuilder()
                                .addKinds(ResourceKind.ELECTION)
                                .setPrefix("name:2")
                                .build())
                        .getResourcesList())
                .hasSize(1);
        assertThatThrownBy(() -> fixture.locks()
                        .list(ListResourcesRequest.newBuilder().setPage("x").build()))
                .hasMessageContaining("begin with an empty one");
    }

    @Test
    void sessionsAndCountersAreListed() {
        long session = open("batch");
        fixture.locks().acquire(acquire(session, ResourceKind.LOCK, "jobs"));
        var listed = fixture.sessions()
                .list(ListSessionsRequest.getDefaultInstance())
                .getSessionsList();
        assertThat(listed).singleElement().satisfies(each -> {
            assertThat(each.getSession()).isEqualTo(session);
            assertThat(each.getLabel()).isEqualTo("batch");
            assertThat(each.getTtlSeconds()).isEqualTo(30);
            assertThat(each.getHolds(0).getName()).isEqualTo("jobs");
            assertThat(each.getHolds(0).getToken()).isPositive();
        });
        var counters = CountersGrpc.newBlockingStub(fixture.channel());
        counters.change(ChangeCounterRequest.newBuilder()
                .setChange(CounterChange.ADD)
                .setName("n")
                .setRequest(9)
                .setOperand(5)
                .build());
        assertThat(counters.list(ListCountersRequest.getDefaultInstance()).getCountersList())
                .map(each -> each.getName() + "=" + each.getNumber())
                .containsExactly("n=5");
    }

    @Test
    void aForcedReleaseGrantsTheNextClaimantAndIsAudited() {
        long first = open("web");
        long second = open("batch");
        fixture.locks().acquire(acquire(first, ResourceKind.LOCK, "jobs"));
        var waiting = LocksGrpc.newFutureStub(fixture.channel())
                .acquire(acquire(second, ResourceKind.LOCK, "jobs").toBuilder()
                        .setWaitMillis(-1)
                        .build());
        LookRequest look = LookRequest.newBuilder().setName("jobs").build();
        while (fixture.locks().look(look).getWaitingTotal() == 0) {
            LockSupport.parkNanos(1_000_000);
        }
        ResourceState before = fixture.locks().look(look);
        assertThat(before.getWaiting(0).getLabel()).isEqualTo("batch");
        ForceReleaseRequest force = ForceReleaseRequest.newBuilder()
                .setName("jobs")
                .setClaimant(before.getHolders(0).getClaimant())
                .setToken(before.getHolders(0).getToken())
                .build();
        fixture.locks().forceRelease(force);
        assertThat(waiting).succeedsWithin(java.time.Duration.ofSeconds(10)).satisfies(granted -> {
            assertThat(granted.getAcquired()).isTrue();
            assertThat(granted.getTokens(0)).isGreaterThan(before.getHolders(0).getToken());
        });
        assertThatThrownBy(() -> fixture.locks().forceRelease(force))
                .isInstanceOf(StatusRuntimeException.class)
                .hasMessageContaining("nothing was released");

        List<AuditRecord> records = AuditGrpc.newBlockingStub(fixture.channel())
                .list(ListAuditRequest.getDefaultInstance())
                .getRecordsList();
        assertThat(records).singleElement().satisfies(record -> {
            assertThat(record.getAction()).isEqualTo("lock.force-release");
            assertThat(record.getSubject()).isEqualTo("lock jobs");
            assertThat(record.getDetail())
                    .contains(
                            "main",
                            Long.toHexString(first),
                            "token " + before.getHolders(0).getToken());
        });
    }
}
