package io.althing.bench.client;

import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Queries the Raft status of members through etcd's API.
public final class ConsensusStatus {
    private static final int ANSWER_SECONDS = 5;
    private static final double LIMIT_SECONDS = 60;

    private ConsensusStatus() {}

    /// Returns a member's status. It opens a new connection, because an existing one would back off
    /// after a failure.
    ///
    /// @throws StatusRuntimeException if the member does not respond
    public static StatusResponse status(String endpoint) {
        try (EtcdClient etcdClient = new EtcdClient(endpoint)) {
            return MaintenanceGrpc.newBlockingStub(etcdClient.channel())
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .status(StatusRequest.getDefaultInstance());
        }
    }

    /// Returns the member's current term.
    public static long term(String endpoint) throws IOException {
        return TimedWait.until("reading the term", LIMIT_SECONDS, () -> status(endpoint), _ -> true)
                .getRaftTerm();
    }

    /// Waits until there is a leader, and returns its index in `endpoints`.
    public static int leader(List<String> endpoints) throws IOException {
        return TimedWait.until("a leader", LIMIT_SECONDS, () -> leading(endpoints), Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<Integer> leading(List<String> endpoints) {
        for (int i = 0; i < endpoints.size(); i++) {
            StatusResponse status = status(endpoints.get(i));
            if (status.getLeader() != 0
                    && status.getLeader() == status.getHeader().getMemberId()) {
                return Optional.of(i);
            }
        }
        return Optional.empty();
    }
}
