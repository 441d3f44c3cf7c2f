package io.althing.cli.coordination;

import io.althing.api.v1.HeldLock;
import io.althing.api.v1.HeldLockKind;
import io.althing.api.v1.ListHeldLocksRequest;
import io.althing.api.v1.ListHeldLocksResponse;
import io.althing.api.v1.LockClaim;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.cli.terminal.TextTable;
import io.althing.client.Althing;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.RedisLock;
import io.althing.client.admin.ResourceKind;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The command `lock list`. It shows the locks of all protocols that have holders or waiters.
final class LockListCommand extends ClusterCommand {
    private String prefix = "";

    private List<String> kinds = List.of();

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments
                .parameter("PREFIX", "prefix of the names; all by default", value -> prefix = value)
                .arity("0..1");
        arguments
                .list(
                        "--kind",
                        "KIND",
                        "only this kind; can be repeated: " + String.join(", ", ResourceKindOption.WORDS),
                        String.class,
                        value -> kinds = AllLocks.kinds(value))
                .completionCandidates(ResourceKindOption.WORDS);
    }

    @Override
    protected void execute(Althing althing) {
        var request = ListHeldLocksRequest.newBuilder()
                .setPrefix(prefix)
                .addAllKinds(kinds)
                .setLimit(1_000);
        ListHeldLocksResponse all = AllLocks.list(althing, request);
        if (commonOptions.isStructured()) {
            printOldJson(althing);
            all.getLocksList().stream()
                    .filter(each -> !AllLocks.hasOldJson(each))
                    .forEach(each -> commonOptions.print(AllLocks.json(each)));
            return;
        }
        if (all.getLocksCount() == 0) {
            commonOptions.printNote("nothing is held or waited for" + (prefix.isEmpty() ? "" : " with this prefix"));
        } else {
            try (TextTable textTable = commonOptions.table(
                    "NAME", "KIND", "HOLDERS", "WAITING", "FIRST HOLDER", "TOKEN", "FOR", "LABEL", "CLIENT")) {
                all.getLocksList().forEach(lock -> textTable.row(cells(lock)));
            }
        }
        printLimits(all);
    }

    /// Prints the kinds that version 1.0 has listed, with the fields that it has printed for them.
    private void printOldJson(Althing althing) {
        List<ResourceKind> own = kinds.stream()
                .flatMap(each -> ResourceKindOption.nativeKindOf(each).stream())
                .toList();
        if (kinds.isEmpty() || !own.isEmpty()) {
            try (Stream<HeldResource> all = althing.coordinationAdmin().resources(own, prefix)) {
                all.forEach(each -> commonOptions.print(Json.from(each)));
            }
        }
        if (kinds.isEmpty() || kinds.contains("redis")) {
            try (Stream<RedisLock> all = althing.coordinationAdmin().redisLocks(prefix)) {
                all.sorted(Comparator.comparing(RedisLock::name)).forEach(each -> commonOptions.print(Json.from(each)));
            }
        }
    }

    /// Says where the list rests on conventions: in full for chosen kinds, and otherwise in one line.
    private void printLimits(ListHeldLocksResponse all) {
        List<HeldLockKind> guessed = all.getKindsList().stream()
                .filter(each -> !each.getConvention().isEmpty())
                .toList();
        if (!kinds.isEmpty()) {
            guessed.forEach(each -> commonOptions.printNote(
                    EscapedText.line(each.getKind() + ": " + each.getConvention() + " " + each.getMissingWaiters())));
        } else if (!guessed.isEmpty()) {
            commonOptions.printNote("the locks of "
                    + guessed.stream()
                            .map(each -> EscapedText.line(each.getKind()))
                            .collect(Collectors.joining(", "))
                    + " are recognised by the conventions of their libraries; --kind KIND explains how");
        }
        if (all.getLocksList().stream().anyMatch(HeldLock::getHasUnknownWaiters)) {
            commonOptions.printNote("? means that the cluster does not store who waits for this lock");
        }
    }

    private static String[] cells(HeldLock lock) {
        Optional<LockClaim> first = lock.getHoldersList().stream().findFirst();
        return new String[] {
            EscapedText.cell(AllLocks.nameOf(lock)),
            EscapedText.cell(lock.getKind()),
            lock.getHoldersTotal() + (lock.getPermits() > 0 ? " of " + lock.getPermits() : ""),
            lock.getHasUnknownWaiters() ? "?" : String.valueOf(lock.getWaitingTotal()),
            first.map(each -> EscapedText.cell(AllLocks.holderOf(each))).orElse("-"),
            first.map(AllLocks::token).orElse("-"),
            first.map(AllLocks::age).orElse("-"),
            first.map(each -> AllLocks.label(lock, each)).orElse(""),
            first.map(AllLocks::client).orElse("")
        };
    }
}
