package io.althing.client.stack;

import io.althing.api.v1.CompareStatesRequest;
import io.althing.api.v1.ListStacksRequest;
import io.althing.api.v1.ReviewPlanRequest;
import io.althing.api.v1.SetStackPolicyRequest;
import io.althing.api.v1.StackChanged;
import io.althing.api.v1.StackRequest;
import io.althing.api.v1.StacksGrpc;
import io.althing.api.v1.UnlockStateRequest;
import io.althing.client.rpc.Answer;
import io.althing.client.rpc.Rpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Lets operators inspect, repair and configure stacks. Changes need write permission for
/// `stacks/admin/NAME`, and plan reviews need it for `stacks/approve/NAME`. The audit log records
/// both. Methods that return `Answer<Boolean>` either complete with true or fail. See
/// docs/use/terraform.md.
public final class StackAdmin {
    /// The timeout for comparing and restoring states. It is long because the member must read
    /// whole states.
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(2);

    private final Rpc rpc;

    public StackAdmin(Rpc rpc) {
        this.rpc = rpc;
    }

    /// The differences between two versions of a state.
    ///
    /// @param from the number of the version that `to` is compared with; 0 for an empty state
    /// @param text the differences in the format of a plan, without sensitive values; empty if
    ///     there are none
    public record Differences(long from, long to, String text) {}

    /// Returns the stacks that the user may read, sorted by name.
    ///
    /// @param prefix only stacks whose names begin with this prefix are returned
    public Answer<List<StackSummary>> list(String prefix) {
        return list(ListStacksRequest.newBuilder().setPrefix(prefix).build(), new ArrayList<>());
    }

    private Answer<List<StackSummary>> list(ListStacksRequest request, List<StackSummary> found) {
        var page = rpc.read(StacksGrpc.getListMethod(), request, Function.identity());
        return page.then(response -> {
            found.addAll(StackSummary.MAPPING.applyAll(response.getStacksList()));
            return response.getNextPage().isEmpty()
                    ? page.map(last -> found)
                    : list(request.toBuilder().setPage(response.getNextPage()).build(), found);
        });
    }

    /// Compares two versions.
    ///
    /// @param from 0 for the version before `to`
    /// @param to 0 for the current version
    public Answer<Differences> compare(String name, long from, long to) {
        var request =
                CompareStatesRequest.newBuilder().setName(name).setFrom(from).setTo(to);
        return rpc.waiting(LONG_TIMEOUT)
                .read(
                        StacksGrpc.getCompareMethod(),
                        request.build(),
                        response -> new Differences(response.getFrom(), response.getTo(), response.getText()));
    }

    /// Writes an earlier version again with the next serial, and returns the number of the new
    /// version. It is refused while the state is locked.
    public Answer<Long> restore(String name, long version) {
        var request = StackRequest.newBuilder().setName(name).setNumber(version);
        return rpc.waiting(LONG_TIMEOUT).write(StacksGrpc.getRestoreMethod(), request.build(), StackChanged::getNumber);
    }

    /// Deletes a stack with its history. It is refused while the state is locked or has a journal.
    public Answer<Boolean> delete(String name) {
        var request = StackRequest.newBuilder().setName(name);
        return change(StacksGrpc.getDeleteMethod(), request.build());
    }

    /// Releases another client's lock by force. That client's later writes are rejected.
    ///
    /// @param lockId the id of the lock to release; the request fails if a different lock is held.
    ///     Pass an empty id to release any lock.
    public Answer<Boolean> forceUnlock(String name, String lockId) {
        var request = UnlockStateRequest.newBuilder().setName(name).setLockId(lockId);
        return change(StacksGrpc.getForceUnlockMethod(), request.build());
    }

    /// Empties the journal, which records the changes of an interrupted apply that are not in the
    /// state yet. The stack then forgets those changes.
    public Answer<Boolean> discardJournal(String name) {
        var request = StackRequest.newBuilder().setName(name);
        return change(StacksGrpc.getDiscardJournalMethod(), request.build());
    }

    /// Sets how long a lock that has no lease may be held without a write before it expires. This
    /// also applies to the current lock.
    ///
    /// @param expiry from one second to one year; zero to use the members' default
    public Answer<Boolean> setLockExpiry(String name, Duration expiry) {
        return setPolicy(name, SetStackPolicyRequest.newBuilder().setLockExpiryMillis(expiry.toMillis()));
    }

    /// Sets whether a write needs the lock even while no other client holds it.
    public Answer<Boolean> requireLock(String name, boolean isRequired) {
        return setPolicy(name, SetStackPolicyRequest.newBuilder().setRequiresLock(isRequired));
    }

    /// Sets whether the next write may replace the state with an unrelated state (another lineage)
    /// or an older one (a lower serial). Such writes are normally rejected.
    public Answer<Boolean> allowPush(String name, boolean isAllowed) {
        return setPolicy(name, SetStackPolicyRequest.newBuilder().setAllowsPush(isAllowed));
    }

    private Answer<Boolean> setPolicy(String name, SetStackPolicyRequest.Builder policy) {
        return change(StacksGrpc.getSetPolicyMethod(), policy.setName(name).build());
    }

    /// Approves or rejects a plan. Except for root, users cannot approve their own plans.
    public Answer<Boolean> reviewPlan(String name, long plan, boolean approves) {
        var request =
                ReviewPlanRequest.newBuilder().setName(name).setNumber(plan).setApprove(approves);
        return change(StacksGrpc.getReviewPlanMethod(), request.build());
    }

    private <Q> Answer<Boolean> change(MethodDescriptor<Q, StackChanged> method, Q request) {
        return rpc.write(method, request, response -> true);
    }
}
