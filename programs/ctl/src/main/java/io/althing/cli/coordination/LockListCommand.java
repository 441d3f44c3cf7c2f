package io.althing.cli.coordination;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.LeaseId;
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
import java.util.stream.Stream;

/// The command `lock list`. It shows all locks, semaphores, elections and barriers that have
/// holders or waiters.
final class LockListCommand extends ClusterCommand {
    private String prefix = "";
    private List<ResourceKind> kinds = List.of();

    @Override
    public void declare(Arguments arguments) {
        super.declare(arguments);
        arguments
                .parameter("PREFIX", "prefix of the names; all by default", value -> prefix = value)
                .arity("0..1");
        arguments
                .list(
                        "--kind",
                        ResourceKindOption.LABEL,
                        "only this kind; can be repeated",
                        ResourceKind.class,
                        value -> kinds = value)
                .completionCandidates(ResourceKindOption.WORDS);
    }

    @Override
    protected void execute(Althing althing) {
        List<RedisLock> ofRedis =
                kinds.isEmpty() || kinds.contains(ResourceKind.LOCK) ? redisLocks(althing) : List.of();
        try (Stream<HeldResource> all = althing.coordinationAdmin().resources(kinds, prefix)) {
            if (commonOptions.isStructured()) {
                all.forEach(each -> commonOptions.print(Json.from(each)));
                ofRedis.forEach(each -> commonOptions.print(Json.from(each)));
                return;
            }
            var each = all.iterator();
            if (!each.hasNext() && ofRedis.isEmpty()) {
                commonOptions.printNote(
                        "nothing is held or waited for" + (prefix.isEmpty() ? "" : " with this prefix"));
                return;
            }
            try (TextTable textTable = commonOptions.table(
                    "NAME", "KIND", "HOLDERS", "WAITING", "FIRST HOLDER", "TOKEN", "FOR", "LABEL", "CLIENT")) {
                each.forEachRemaining(resource -> textTable.row(cells(resource)));
                ofRedis.forEach(lock -> textTable.row(cells(lock)));
            }
        }
    }

    private List<RedisLock> redisLocks(Althing althing) {
        try (Stream<RedisLock> all = althing.coordinationAdmin().redisLocks(prefix)) {
            return all.sorted(Comparator.comparing(RedisLock::name)).toList();
        }
    }

    /// Returns the Redis locks that have the same name as a native lock. The list is empty unless
    /// the resource is a lock with no holders and no waiters.
    static List<RedisLock> redisLocksFor(Althing althing, HeldResource resource) {
        if (resource.kind() != ResourceKind.LOCK || resource.holdersTotal() + resource.waitingTotal() > 0) {
            return List.of();
        }
        try (Stream<RedisLock> all = althing.coordinationAdmin().redisLocks(resource.name())) {
            return all.filter(each -> each.name().equals(resource.name())).toList();
        }
    }

    private static String[] cells(RedisLock lock) {
        return new String[] {
            EscapedText.cell(lock.name()),
            "redis",
            String.valueOf(lock.holders().size()),
            "-",
            EscapedText.cell(lock.holders().get(0)),
            String.valueOf(lock.token()),
            ResourceFormat.age(Optional.of(lock.since())),
            "database " + lock.database() + (lock.expiresAt().isEmpty() ? ", never expires" : ""),
            EscapedText.line(lock.client())
        };
    }

    private static String[] cells(HeldResource resource) {
        Optional<HeldResource.Holder> first = resource.holders().stream().findFirst();
        String permits = resource.permits() > 0 ? " of " + resource.permits() : "";
        return new String[] {
            EscapedText.cell(resource.name()),
            Json.word(resource.kind()),
            resource.holdersTotal() + permits,
            String.valueOf(resource.waitingTotal()),
            first.map(each -> LeaseId.show(each.session())).orElse("-"),
            first.map(each -> String.valueOf(each.token())).orElse("-"),
            first.map(each -> ResourceFormat.age(each.since())).orElse("-"),
            first.map(each -> EscapedText.cell(each.label())).orElse(""),
            first.map(each -> ResourceFormat.client(each.client())).orElse("")
        };
    }
}
