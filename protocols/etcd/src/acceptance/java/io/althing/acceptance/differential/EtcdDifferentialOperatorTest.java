package io.althing.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Leases, alarms and maintenance requests compared with etcd, among reads and writes that active
/// alarms refuse.
@Tag("thorough")
class EtcdDifferentialOperatorTest {
    @TempDir
    Path root;

    @Test
    void leasesBehaveTheSameWithANewerEtcd() throws IOException {
        leasesBehaveTheSame(ReferenceEtcd.V3_6, 22);
    }

    @ParameterizedTest
    @CsvSource("INSTALLED, 21")
    void leasesBehaveTheSame(ReferenceEtcd referenceEtcd, long seed) throws IOException {
        Random random = new Random(seed);
        LeaseRequests leases = new LeaseRequests(random);
        RandomRequests requests = new RandomRequests(random);
        run(referenceEtcd, seed, comparedServers -> {
            requests.setRevision(comparedServers.revision());
            return random.nextInt(3) == 0 ? List.of(UserRequest.of(requests.next())) : leases.next();
        });
    }

    /// With 3.6 only: 3.4 makes a learner a voter when its URLs change, and overlooks puts in
    /// nested transactions when there is no space.
    @ParameterizedTest
    @CsvSource({"V3_6, 33, 1", "V3_6, 34, 2"})
    void maintenanceRequestsHaveTheSameResponses(ReferenceEtcd referenceEtcd, long seed, int alarm) throws IOException {
        Random random = new Random(seed);
        OperatorRequests operators = new OperatorRequests(random, alarm);
        RandomRequests requests = new RandomRequests(random);
        run(referenceEtcd, seed, comparedServers -> {
            requests.setRevision(comparedServers.revision());
            boolean isOperator = random.nextInt(4) == 0;
            return List.of(UserRequest.of(isOperator ? operators.next(comparedServers.revision()) : requests.next()));
        });
    }

    private interface Script {
        List<UserRequest> next(ComparedServers comparedServers);
    }

    private void run(ReferenceEtcd referenceEtcd, long seed, Script script) throws IOException {
        int answered = 0;
        try (ComparedServers comparedServers = ComparedServers.start(root, referenceEtcd)) {
            for (int i = 0; i < ComparedServers.OPERATIONS; i++) {
                for (UserRequest userRequest : script.next(comparedServers)) {
                    Object answer = comparedServers.same(userRequest, "seed " + seed + ", operation " + i);
                    answered += answer instanceof Message ? 1 : 0;
                }
            }
        }
        assertThat(answered).as("responses, not only errors").isGreaterThan(ComparedServers.OPERATIONS / 4);
    }
}
