package io.althing.cli.coordination;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.RedisLock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Shows the holders and waiters of a lock.
final class LockShowCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final ResourceKindOption of = include(new ResourceKindOption());

    @Override
    protected void execute(Althing althing) {
        HeldResource found =
                althing.coordinationAdmin().resource(of.kind(), name.get()).await();
        List<RedisLock> ofRedis = LockListCommand.redisLocksFor(althing, found);
        if (!ofRedis.isEmpty()) {
            show(ofRedis);
        } else if (commonOptions.isStructured()) {
            commonOptions.print(Json.from(found));
        } else if (found.holdersTotal() == 0 && found.waitingTotal() == 0) {
            commonOptions.print(name + " is not held");
        } else {
            show(found);
        }
    }

    private void show(List<RedisLock> locks) {
        if (commonOptions.isStructured()) {
            locks.forEach(each -> commonOptions.print(Json.from(each)));
            return;
        }
        try (TextTable textTable =
                commonOptions.table("REDIS DATABASE", "HOLDER", "TOKEN", "FOR", "EXPIRES", "CLIENT")) {
            for (RedisLock lock : locks) {
                for (String holder : lock.holders()) {
                    textTable.row(
                            String.valueOf(lock.database()),
                            EscapedText.cell(holder),
                            String.valueOf(lock.token()),
                            ResourceFormat.age(Optional.of(lock.since())),
                            lock.expiresAt().map(Instant::toString).orElse("never"),
                            EscapedText.line(lock.client()));
                }
            }
        }
    }

    private void show(HeldResource found) {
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
        int unseen = found.holdersTotal()
                + found.waitingTotal()
                - found.holders().size()
                - found.waiting().size();
        if (unseen > 0) {
            commonOptions.printNote(unseen + " more are not listed");
        }
    }
}
