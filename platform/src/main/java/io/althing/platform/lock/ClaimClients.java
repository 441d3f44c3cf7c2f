package io.althing.platform.lock;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ActivityUseRequest;
import io.althing.api.v1.ActivityUseResponse;
import io.althing.api.v1.ClientIdentity;
import io.althing.api.v1.HeldLock;
import io.althing.api.v1.ListHeldLocksResponse;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.NameUse;
import io.althing.api.v1.SessionClient;
import io.althing.platform.activity.NameKind;
import io.althing.platform.activity.view.ClusterViews;
import io.althing.store.auth.Caller;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Adds the application and the address to the claimants for which the state has only a user. They
/// come from the members' records of who has written the claimant's key. A field stays empty unless
/// all such writers agree on it, so the list never names the wrong client.
final class ClaimClients {
    /// A member that is down must not delay the list, because operators need it most in an outage.
    private static final long WAIT_MILLIS_MAX = 1_000;

    private static final int USES_MAX = 500;

    private ClaimClients() {}

    /// Returns the response with the clients that could be found in time. The future does not fail.
    static CompletableFuture<ListHeldLocksResponse> complete(
            ClusterViews views, Caller caller, List<LockSource> sources, ListHeldLocksResponse response) {
        var result = CompletableFuture.completedFuture(response);
        for (LockSource source : sources) {
            List<String> names = response.getLocksList().stream()
                    .filter(lock -> lock.getKind().equals(source.kind().getKind()))
                    .flatMap(lock -> Stream.concat(lock.getHoldersList().stream(), lock.getWaitingList().stream()))
                    .map(LockClaim::getOwner)
                    .sorted()
                    .toList();
            if (source.writtenKind() instanceof NameKind kind && !names.isEmpty()) {
                var request = ActivityUseRequest.newBuilder()
                        .setKind(kind.label())
                        .setName(ByteString.copyFromUtf8(commonPrefix(names.getFirst(), names.getLast())))
                        .setIsPrefix(true)
                        .setLimit(USES_MAX);
                var uses = CompletableFuture.completedFuture(request.build())
                        .thenCompose(each -> views.use(caller, each))
                        .exceptionally(_ -> ActivityUseResponse.getDefaultInstance())
                        .completeOnTimeout(
                                ActivityUseResponse.getDefaultInstance(), WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS);
                result = result.thenCombine(uses, (before, found) -> withClients(before, source, found));
            }
        }
        return result;
    }

    private static String commonPrefix(String first, String last) {
        int end = Arrays.mismatch(first.toCharArray(), last.toCharArray());
        return end < 0 ? first : first.substring(0, end);
    }

    private static ListHeldLocksResponse withClients(
            ListHeldLocksResponse response, LockSource source, ActivityUseResponse found) {
        // With a part of the writers missing, the others could agree on the wrong client.
        if (!found.getCoverage().getIsComplete()) {
            return response;
        }
        Map<String, List<ClientIdentity>> writers = found.getUsesList().stream()
                .filter(use -> use.getType() == NameUse.Type.WRITE || use.getType() == NameUse.Type.HOLD)
                .filter(use -> !use.getName().getIsPrefix())
                .collect(Collectors.groupingBy(
                        use -> use.getName().getName().toStringUtf8(),
                        Collectors.mapping(NameUse::getClient, Collectors.toList())));
        var completed = response.toBuilder();
        for (HeldLock.Builder lock : completed.getLocksBuilderList()) {
            if (lock.getKind().equals(source.kind().getKind())) {
                Stream.concat(lock.getHoldersBuilderList().stream(), lock.getWaitingBuilderList().stream())
                        .filter(claim -> !claim.getClient().getApplication().equals(ClientPrivacy.HIDDEN))
                        // The record of an older claim may be lost, and only that of a rival remain.
                        .filter(claim ->
                                claim.getSinceMillis() >= found.getCoverage().getSinceMillis())
                        .forEach(claim ->
                                fill(claim.getClientBuilder(), writers.getOrDefault(claim.getOwner(), List.of())));
            }
        }
        return completed.build();
    }

    private static void fill(SessionClient.Builder client, List<ClientIdentity> writers) {
        List<ClientIdentity> possible = writers.stream()
                .filter(each -> each.getIsHidden()
                        || (client.getUser().isEmpty() || client.getUser().equals(each.getUser()))
                                && (client.getAddress().isEmpty()
                                        || client.getAddress().equals(each.getAddress())))
                .toList();
        if (client.getApplication().isEmpty()) {
            client.setApplication(agreed(possible, ClientIdentity::getApplication));
        }
        if (client.getAddress().isEmpty()) {
            client.setAddress(agreed(possible, ClientIdentity::getAddress));
        }
    }

    private static String agreed(List<ClientIdentity> clients, Function<ClientIdentity, String> field) {
        List<String> values = clients.stream().map(field).distinct().toList();
        return values.size() == 1 ? values.getFirst() : "";
    }
}
