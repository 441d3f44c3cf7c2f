package io.althing.acceptance.differential;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.PutRequest;
import java.util.List;
import java.util.Random;

/// Random requests for leases with all kinds of ids and TTLs. A lease that would expire during the
/// test is revoked right after its grant.
final class LeaseRequests {
    private static final long[] IDS = {1, 2, 3, 4, 5, 77, Long.MAX_VALUE, -1, Long.MIN_VALUE};
    private static final long[] SHORT = {Long.MIN_VALUE, -1, 0, 1, 2, 3, 30};
    private static final long[] LONG = {10_000, 86_400, 8_999_999_999L, 9_000_000_000L, 9_000_000_001L, Long.MAX_VALUE};

    private final Random random;

    LeaseRequests(Random random) {
        this.random = random;
    }

    /// The next requests, which belong together.
    List<UserRequest> next() {
        long id = IDS[random.nextInt(IDS.length)];
        return switch (random.nextInt(12)) {
            case 0, 1, 2 -> List.of(grant(id, LONG[random.nextInt(LONG.length)]));
            case 3 -> {
                long briefly = 100 + random.nextInt(3);
                yield List.of(
                        grant(briefly, SHORT[random.nextInt(SHORT.length)]),
                        timeToLive(briefly),
                        UserRequest.of(
                                LeaseRevokeRequest.newBuilder().setID(briefly).build()));
            }
            case 4 ->
                List.of(UserRequest.of(LeaseRevokeRequest.newBuilder()
                        .setID(random.nextInt(5) == 0 ? 0 : id)
                        .build()));
            case 5, 6 ->
                List.of(UserRequest.of(LeaseKeepAliveRequest.newBuilder()
                        .setID(random.nextInt(5) == 0 ? 0 : id)
                        .build()));
            case 7 -> List.of(UserRequest.LEASES);
            case 8, 9 -> List.of(timeToLive(random.nextInt(8) == 0 ? 0 : id));
            default ->
                List.of(UserRequest.of(PutRequest.newBuilder()
                        .setKey(RandomRequests.someKey(random))
                        .setLease(id)
                        .setPrevKv(random.nextBoolean())
                        .build()));
        };
    }

    private static UserRequest grant(long id, long ttl) {
        return UserRequest.of(
                LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    private UserRequest timeToLive(long id) {
        return UserRequest.of(LeaseTimeToLiveRequest.newBuilder()
                .setID(id)
                .setKeys(random.nextBoolean())
                .build());
    }
}
