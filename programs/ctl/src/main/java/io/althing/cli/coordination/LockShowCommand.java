package io.althing.cli.coordination;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.LockClaim;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.InstantFormat;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.RedisLock;
import io.althing.client.admin.ResourceKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Shows the holders and waiters of a lock of any protocol.
final class LockShowCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final ResourceKindOption of = include(new ResourceKindOption());

    @Override
    protected void execute(Althing althing) {
        Optional<HeldResource> own = of.nativeResource(althing, name.get());
        if (own.isPresent() && own.get().holdersTotal() + own.get().waitingTotal() > 0) {
            show(own.get());
            return;
        }
        List<HeldLock> found = AllLocks.named(althing, of.word(), name.get());
        for (HeldLock lock : found) {
            if (found.size() > 1 || !lock.getKind().equals(of.word())) {
                commonOptions.printNote(AllLocks.title(lock));
            }
            ResourceKindOption.nativeKindOf(lock.getKind())
                    .ifPresentOrElse(kind -> show(resource(althing, kind)), () -> show(althing, lock));
        }
        if (found.isEmpty() && commonOptions.isStructured()) {
            own.ifPresent(this::show);
        } else if (found.isEmpty()) {
            commonOptions.print(name + " is not held");
            if (mayLackPermissions()) {
                commonOptions.printNote("a lock that you may not read also appears as not held");
            }
        }
    }

    /// Without a login, the command gets this far only while authentication is off.
    private boolean mayLackPermissions() {
        String user = commonOptions.userName();
        return user.isEmpty()
                ? !commonOptions.bearerToken().isEmpty() || commonOptions.certificate() != null
                : !user.equals("root");
    }

    private HeldResource resource(Althing althing, ResourceKind kind) {
        return althing.coordinationAdmin().resource(kind, name.get()).await();
    }

    private void show(Althing althing, HeldLock lock) {
        if (commonOptions.isStructured() && AllLocks.hasOldJson(lock)) {
            try (Stream<RedisLock> all = althing.coordinationAdmin().redisLocks(name.get())) {
                all.filter(each -> each.name().equals(name.get()) && each.database() == lock.getDatabase())
                        .forEach(each -> commonOptions.print(Json.from(each)));
            }
        } else if (commonOptions.isStructured()) {
            commonOptions.print(AllLocks.json(lock));
        } else {
            try (TextTable table =
                    commonOptions.table("PLACE", "SESSION", "TOKEN", "FOR", "EXPIRES", "LABEL", "CLIENT")) {
                lock.getHoldersList()
                        .forEach(each -> table.row(cells(each.getShared() ? "sharer" : "holder", lock, each)));
                for (int i = 0; i < lock.getWaitingCount(); i++) {
                    table.row(cells("waits " + (i + 1), lock, lock.getWaiting(i)));
                }
            }
            printUnseen(
                    lock.getHoldersTotal() + lock.getWaitingTotal() - lock.getHoldersCount() - lock.getWaitingCount());
            if (lock.getHasUnknownWaiters()) {
                commonOptions.printNote("the cluster does not store who waits for this lock");
            }
        }
    }

    private static String[] cells(String place, HeldLock lock, LockClaim claim) {
        return new String[] {
            place,
            EscapedText.cell(AllLocks.holderOf(claim)),
            AllLocks.token(claim),
            AllLocks.age(claim),
            AllLocks.time(claim.getExpiresAtMillis()).map(InstantFormat::of).orElse("-"),
            place.startsWith("waits") ? EscapedText.cell(claim.getLabel()) : AllLocks.label(lock, claim),
            AllLocks.client(claim)
        };
    }

    private void show(HeldResource found) {
        if (commonOptions.isStructured()) {
            commonOptions.print(Json.from(found));
            return;
        }
        try (TextTable textTable =
                commonOptions.table("PLACE", "SESSION", "TOKEN", "FOR", "PRIORITY", "LABEL", "CLIENT")) {
            for (HeldResource.Holder each : found.holders()) {
                textTable.row(
                        each.isAlone() ? "holder" : "sharer",
                        LeaseId.show(each.session()),
                        String.valueOf(each.token()),
                        ResourceFormat.age(each.since()),
                        "",
                        EscapedText.cell(each.label()),
                        ResourceFormat.client(each.client()));
            }
            int place = 0;
            for (HeldResource.Waiter each : found.waiting()) {
                place++;
                textTable.row(
                        "waits " + place,
                        LeaseId.show(each.session()),
                        "",
                        ResourceFormat.age(each.since()),
                        String.valueOf(each.priority()),
                        EscapedText.cell(each.label()),
                        ResourceFormat.client(each.client()));
            }
        }
        printUnseen(found.holdersTotal()
                + found.waitingTotal()
                - found.holders().size()
                - found.waiting().size());
    }

    private void printUnseen(int unseen) {
        if (unseen > 0) {
            commonOptions.printNote(unseen + " more are not listed");
        }
    }
}
