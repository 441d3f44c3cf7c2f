package io.althing.server;

import com.google.protobuf.ByteString;
import io.althing.node.MemberStartException;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The command `wait-ready`. It waits until every endpoint can serve a linearizable read.
final class WaitReadyCommand {
    private static final long AGAIN_NANOS = 50_000_000L;

    private WaitReadyCommand() {}

    static void await(EndpointOptions endpointOptions) throws MemberStartException {
        long deadlineNanos = System.nanoTime() + endpointOptions.timeout().toNanos();
        for (String address : endpointOptions.addresses()) {
            ManagedChannel channel = endpointOptions.channel(address);
            try {
                String why = "";
                for (String latest = problem(channel); !latest.isEmpty(); latest = problem(channel)) {
                    // A timeout must not replace a more informative reason from an earlier attempt.
                    if (why.isEmpty() || !latest.equals(Status.Code.DEADLINE_EXCEEDED.name())) {
                        why = latest;
                    }
                    if (System.nanoTime() - deadlineNanos >= 0) {
                        throw new MemberStartException(address + " does not serve after "
                                + endpointOptions.timeout().toSeconds() + " s (" + why + ")");
                    }
                    LockSupport.parkNanos(AGAIN_NANOS);
                }
            } finally {
                channel.shutdownNow();
            }
        }
    }

    /// Tries a linearizable read. Returns the reason why it failed, or an empty string if the
    /// member is ready.
    private static String problem(ManagedChannel channel) {
        try {
            RangeRequest request = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("health"))
                    .build();
            KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(1, TimeUnit.SECONDS)
                    .range(request);
            return "";
        } catch (StatusRuntimeException e) {
            // A missing login also means ready: a member checks permissions only after it has confirmed that its
            // state is current.
            if (EndpointOptions.needsLogin(e)) {
                return "";
            }
            channel.resetConnectBackoff();
            return EndpointOptions.reason(e);
        }
    }
}
