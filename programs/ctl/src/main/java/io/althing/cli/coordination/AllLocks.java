package io.althing.cli.coordination;

import com.google.protobuf.ByteString;
import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.ListHeldLocksResponse;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.SessionClient;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Reads and formats the cluster's one list of the locks of all protocols.
final class AllLocks {
    /// The kinds whose JSON has had another form since version 1.0, which scripts depend on.
    private static final Set<String> OLD_JSON = Set.of("lock", "semaphore", "election", "barrier", "redis");

    private AllLocks() {}

    /// Reads all pages, and returns them as one. The locks are sorted by name.
    static ListHeldLocksResponse list(Althing althing, ListHeldLocksRequest.Builder request) {
        var locks =
                new TreeSet<>(Comparator.comparing(HeldLock::getName, ByteString.unsignedLexicographicalComparator())
                        .thenComparing(HeldLock::getKind)
                        .thenComparingInt(HeldLock::getDatabase)
                        .thenComparing(HeldLock::getRecipe));
        ListHeldLocksResponse page;
        do {
            page = althing.call(HeldLocksGrpc.getListMethod(), request.build()).await();
            locks.addAll(page.getLocksList());
            request.setPage(page.getNextPage());
        } while (!request.getPage().isEmpty());
        return page.toBuilder().clearLocks().addAllLocks(locks).build();
    }

    /// Returns the locks with a name that have holders or waiters.
    ///
    /// @param kind empty for all kinds
    static List<HeldLock> named(Althing althing, String kind, String name) {
        var request = ListHeldLocksRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .addAllKinds(kinds(kind.isEmpty() ? List.of() : List.of(kind)));
        return list(althing, request).getLocksList().stream()
                .filter(each -> each.getHoldersTotal() + each.getWaitingTotal() > 0)
                .toList();
    }

    /// Returns the kinds for values of `--kind`. As in version 1.0, `lock` includes Redis' locks.
    static List<String> kinds(List<String> given) {
        return given.stream()
                .map(each -> each.toLowerCase(Locale.ROOT))
                .flatMap(each -> each.equals("lock") ? Stream.of(each, "redis") : Stream.of(each))
                .distinct()
                .toList();
    }

    static boolean hasOldJson(HeldLock lock) {
        return OLD_JSON.contains(lock.getKind());
    }

    static Bytes nameOf(HeldLock lock) {
        return Bytes.of(lock.getName().toByteArray());
    }

    /// Returns an escaped text such as `the zookeeper mutex /jobs/nightly`.
    static String title(HeldLock lock) {
        return "the " + (lock.getKind().equals(lock.getRecipe()) ? "" : lock.getKind() + " ") + lock.getRecipe() + " "
                + EscapedText.cell(nameOf(lock))
                + (lock.getKind().equals("redis") ? " in database " + lock.getDatabase() : "");
    }

    /// Returns what `--session` selects: the claim's session, or its owner if it has no session.
    static String holderOf(LockClaim claim) {
        return claim.getSession().isEmpty() ? claim.getOwner() : claim.getSession();
    }

    static String age(LockClaim claim) {
        return ResourceFormat.age(time(claim.getSinceMillis()));
    }

    static String token(LockClaim claim) {
        return claim.getToken() == 0 ? "-" : String.valueOf(claim.getToken());
    }

    static String client(LockClaim claim) {
        SessionClient client = claim.getClient();
        return ResourceFormat.client(client.getApplication(), client.getHost(), client.getAddress(), client.getUser());
    }

    /// Returns the claim's label. A Redis lock has none, and shows its database instead.
    static String label(HeldLock lock, LockClaim claim) {
        return lock.getKind().equals("redis")
                ? "database " + lock.getDatabase() + (claim.getExpiresAtMillis() == 0 ? ", never expires" : "")
                : EscapedText.cell(claim.getLabel());
    }

    static Optional<Instant> time(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    static Json json(HeldLock lock) {
        return Json.of("kind", lock.getKind())
                .with("name", nameOf(lock))
                .with("recipe", lock.getRecipe())
                .with("permits", lock.getPermits() == 0 ? null : lock.getPermits())
                .with("holdersTotal", lock.getHoldersTotal())
                .with(
                        "holders",
                        lock.getHoldersList().stream().map(AllLocks::json).toList())
                .with("waitingTotal", lock.getWaitingTotal())
                .with(
                        "waiting",
                        lock.getWaitingList().stream().map(AllLocks::json).toList())
                .with("unknownWaiters", lock.getHasUnknownWaiters())
                .with("releaseAdvice", lock.getReleaseAdvice().isEmpty() ? null : lock.getReleaseAdvice());
    }

    private static Json json(LockClaim claim) {
        SessionClient client = claim.getClient();
        return Json.of("session", claim.getSession())
                .with("token", claim.getToken())
                .with("shared", claim.getShared())
                .with("owner", claim.getOwner())
                .with("label", claim.getLabel())
                .with("sinceMillis", claim.getSinceMillis() == 0 ? null : claim.getSinceMillis())
                .with("expiresAtMillis", claim.getExpiresAtMillis() == 0 ? null : claim.getExpiresAtMillis())
                .with(
                        "client",
                        Json.of("host", client.getHost())
                                .with("application", client.getApplication())
                                .with("address", client.getAddress())
                                .with("user", client.getUser()));
    }
}
