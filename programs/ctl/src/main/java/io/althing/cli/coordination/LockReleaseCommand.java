package io.althing.cli.coordination;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLocksGrpc;
import io.althing.api.v1.LockClaim;
import io.althing.api.v1.ReleaseHeldLockRequest;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.ResourceKind;
import io.althing.client.error.AccessDeniedException;
import io.althing.client.error.NotHeldException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Releases a lock of another client by force.
final class LockReleaseCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<Boolean> isForced = flag("--force", "required, because the holder may still be working");
    private final Argument<String> session =
            option("--session", "ID", "release only this holder; use it in scripts, which may repeat the command");

    private final Argument<Integer> database =
            option("--database", "N", "database of a Redis lock, if several have the name", Integer.class);
    private final ResourceKindOption of = include(new ResourceKindOption());
    private final Confirmation confirmation = confirmation();

    @Override
    protected void execute(Althing althing) {
        if (!isForced.get()) {
            throw CommandFailure.misused("the holder normally releases its lock itself, and may still be working;"
                    + " to release the lock anyway, use --force");
        }
        try {
            findAndRelease(althing);
        } catch (AccessDeniedException _) {
            throw CommandFailure.failed("permission denied: to release " + EscapedText.cell(name.get())
                    + ", you need the permission to read and write this name, which the administrators and writers of"
                    + " its team have; the ACL of a znode and the lock of a Terraform state can demand more;"
                    + " log in with --user NAME as such a user");
        }
    }

    private void findAndRelease(Althing althing) {
        Optional<HeldResource> own = of.nativeResource(althing, name.get());
        if (own.isPresent() && own.get().holdersTotal() > 0) {
            release(althing, own.get(), of.nativeKind().orElseThrow());
            return;
        }
        List<HeldLock> found = AllLocks.named(althing, of.word(), name.get()).stream()
                .filter(each -> each.getHoldersTotal() > 0)
                .toList();
        List<String> kinds = found.stream().map(HeldLock::getKind).distinct().toList();
        if (kinds.isEmpty()) {
            throw CommandFailure.failed(
                    "no client holds the " + of.nativeKind().map(Json::word).orElse("lock") + " "
                            + EscapedText.cell(name.get()) + ", or you may not read it: nothing was released");
        } else if (kinds.size() > 1) {
            throw CommandFailure.misused("several kinds of lock have this name: choose one with --kind "
                    + EscapedText.line(String.join(" or ", kinds)));
        }
        ResourceKindOption.nativeKindOf(kinds.getFirst())
                .ifPresentOrElse(
                        kind -> release(althing, resource(althing, kind), kind), () -> release(althing, found));
    }

    private HeldResource resource(Althing althing, ResourceKind kind) {
        return althing.coordinationAdmin().resource(kind, name.get()).await();
    }

    /// Releases the lock of another protocol. One name can be several locks in Redis' databases.
    private void release(Althing althing, List<HeldLock> found) {
        var meant = found.stream()
                .flatMap(lock -> lock.getHoldersList().stream().map(holder -> Map.entry(lock, holder)))
                .filter(each -> session.get().isEmpty()
                        || AllLocks.holderOf(each.getValue()).equals(session.get()))
                .filter(each ->
                        !database.isPresent() || database.get() == each.getKey().getDatabase())
                .toList();
        List<String> holders = meant.stream()
                .map(each -> AllLocks.holderOf(each.getValue()))
                .distinct()
                .toList();
        if (meant.isEmpty()) {
            throw CommandFailure.failed("this client does not hold " + AllLocks.title(found.getFirst())
                    + ": nothing was released; `lock show` shows the holders");
        } else if (meant.stream()
                        .map(each -> each.getKey().getDatabase())
                        .distinct()
                        .count()
                > 1) {
            throw CommandFailure.misused("several Redis databases have this lock: choose one with --database N");
        } else if (holders.size() > 1) {
            throw CommandFailure.misused(meant.size() + " clients hold " + AllLocks.title(found.getFirst())
                    + ": choose one with --session ID, such as "
                    + EscapedText.line(String.join(" or ", holders.subList(0, Math.min(3, holders.size())))));
        }
        HeldLock lock = meant.getFirst().getKey();
        LockClaim holder = meant.getFirst().getValue();
        if (!lock.getReleaseAdvice().isEmpty()) {
            throw CommandFailure.failed(AllLocks.title(lock) + " cannot be released by force. "
                    + EscapedText.line(lock.getReleaseAdvice()));
        }
        String client = AllLocks.client(holder);
        String from = EscapedText.cell(holders.getFirst()) + (client.isEmpty() ? "" : " (" + client + ")");
        confirmation.ask("release " + AllLocks.title(lock) + " by force from " + from + ", which may not notice it");
        var request = ReleaseHeldLockRequest.newBuilder()
                .setKind(lock.getKind())
                .setName(lock.getName())
                .setHolder(holder.getId());
        long revision;
        try {
            revision = althing.call(HeldLocksGrpc.getReleaseMethod(), request.build())
                    .await()
                    .getRevision();
        } catch (NotHeldException _) {
            throw CommandFailure.failed(from + " no longer holds " + AllLocks.title(lock)
                    + ", so nothing was released; `lock show` shows the holder");
        }
        warnOfRepetition(lock.getWaitingTotal() > 0 || lock.getHasUnknownWaiters(), holders.getFirst());
        commonOptions.print(
                "released by force from " + from + " at revision " + revision,
                Json.of("revision", revision)
                        .with("session", holder.getSession())
                        .with("token", holder.getToken()));
    }

    /// Releases a native resource with the call of version 1.0, which older members serve too.
    private void release(Althing althing, HeldResource found, ResourceKind kind) {
        HeldResource.Holder holder = holder(found, kind, session.get().isEmpty() ? 0 : LeaseId.read(session.get()));
        String from = "session " + LeaseId.show(holder.session())
                + (holder.label().isEmpty() ? "" : " (" + EscapedText.cell(holder.label()) + ")");
        confirmation.ask("release the " + Json.word(kind) + " " + EscapedText.cell(name.get()) + " of"
                + " " + from + " by force"
                + ", token " + holder.token() + ", which learns of it only with its next heartbeat");
        try {
            long revision = althing.coordinationAdmin()
                    .forceRelease(kind, name.get(), holder)
                    .await();
            warnOfRepetition(found.waitingTotal() > 0, LeaseId.show(holder.session()));
            commonOptions.print(
                    "released by force from " + from + " at revision " + revision,
                    Json.of("revision", revision)
                            .with("session", LeaseId.show(holder.session()))
                            .with("token", holder.token()));
        } catch (NotHeldException _) {
            throw CommandFailure.failed("the lock is no longer held with token " + holder.token()
                    + ", so nothing was released; `lock show` shows the holder");
        }
    }

    private void warnOfRepetition(boolean mayHaveWaiters, String released) {
        if (mayHaveWaiters && session.get().isEmpty()) {
            commonOptions.printNote("the same command would now take the lock from its next holder; with --session "
                    + EscapedText.cell(released) + ", it is safe to repeat");
        }
    }

    private HeldResource.Holder holder(HeldResource found, ResourceKind kind, long wanted) {
        List<HeldResource.Holder> meant = found.holders().stream()
                .filter(each -> wanted == 0 || each.session() == wanted)
                .toList();
        String what = "the " + Json.word(kind) + " " + EscapedText.cell(name.get());
        if (meant.isEmpty()) {
            throw CommandFailure.failed(
                    (session.get().isEmpty() ? "no client holds " : "session " + session + " does not" + " hold ")
                            + what + ": nothing was released");
        }
        if (meant.stream().map(HeldResource.Holder::session).distinct().count() > 1) {
            throw CommandFailure.misused(
                    found.holdersTotal() + " clients hold " + what + ": choose one with --session ID, such as "
                            + meant.stream()
                                    .map(each -> LeaseId.show(each.session()))
                                    .distinct()
                                    .limit(3)
                                    .collect(Collectors.joining(" or ")));
        }
        if (meant.size() > 1) {
            commonOptions.printNote(
                    "the session holds it " + meant.size() + " times, by different owners: one is released");
        }
        return meant.getFirst();
    }
}
