package io.althing.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Access control compared with etcd: requests by several users and without a login, while users,
/// roles and permissions change and auth is enabled and disabled.
@Tag("thorough")
class EtcdDifferentialAuthTest {
    @TempDir
    Path root;

    @Test
    void usersHaveTheSamePermissionsWithANewerEtcd() throws IOException {
        usersHaveTheSamePermissions(ReferenceEtcd.V3_6, 12);
    }

    @ParameterizedTest
    @CsvSource("INSTALLED, 11")
    void usersHaveTheSamePermissions(ReferenceEtcd referenceEtcd, long seed) throws IOException {
        Random random = new Random(seed);
        RandomRequests requests = new RandomRequests(random, true);
        AuthRequests auth = new AuthRequests(random, referenceEtcd);
        int answered = 0;
        try (ComparedServers comparedServers = ComparedServers.start(root, referenceEtcd)) {
            for (int i = 0; i < ComparedServers.OPERATIONS; i++) {
                if (referenceEtcd == ReferenceEtcd.V3_6 && random.nextInt(50) == 0) {
                    comparedServers.same(
                            UserRequest.AUTH_STATUS.as(auth.caller()), "seed " + seed + ", operation " + i);
                }
                Message request = switch (random.nextInt(10)) {
                    case 0, 1, 2, 3 -> auth.next();
                    case 4 -> watch(random, referenceEtcd);
                    default -> requests.next();
                };
                if (request instanceof TxnRequest transaction && touchesNothing(transaction)) {
                    continue;
                }
                Object answer = comparedServers.same(
                        UserRequest.of(request).as(auth.caller()), "seed " + seed + ", operation " + i);
                answered += answer instanceof Message ? 1 : 0;
                requests.setRevision(comparedServers.revision());
            }
        }
        assertThat(answered).as("responses, not only errors").isGreaterThan(ComparedServers.OPERATIONS / 10);
    }

    /// etcd executes such a transaction for every user.
    private static boolean touchesNothing(TxnRequest transaction) {
        return transaction.getCompareCount() == 0
                && Stream.concat(transaction.getSuccessList().stream(), transaction.getFailureList().stream())
                        .allMatch(each -> each.hasRequestTxn() && touchesNothing(each.getRequestTxn()));
    }

    /// With 3.4 a user who may read one key may watch all keys after it.
    private static Message watch(Random random, ReferenceEtcd referenceEtcd) {
        ByteString end = RandomRequests.someEnd(random);
        boolean isLeftOut = referenceEtcd == ReferenceEtcd.INSTALLED && end.equals(RandomRequests.ZERO);
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(RandomRequests.someKey(random))
                        .setRangeEnd(isLeftOut ? ByteString.EMPTY : end))
                .build();
    }
}
