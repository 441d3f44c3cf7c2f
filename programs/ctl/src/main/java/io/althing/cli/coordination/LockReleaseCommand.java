package io.althing.cli.coordination;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.RedisLock;
import io.althing.client.error.NotHeldException;
import java.util.List;
import java.util.stream.Collectors;

/// Releases a lock of another client by force.
final class LockReleaseCommand extends ClusterCommand {
    private final Argument<String> name = parameter("NAME");
    private final Argument<Boolean> isForced = flag("--force", "required, because the holder may still be working");
    private final Argument<String> session = option("--session", "ID", "session of the holder, if there are several");
    private final ResourceKindOption of = include(new ResourceKindOption());
    private final Confirmation confirmation = confirmation();

    @Override
    protected void execute(Althing althing) {
        if (!isForced.get()) {
            throw CommandFailure.misused("the holder normally releases its lock itself, and may still be working;"
                    + " to release the lock anyway, use --force");
        }
        HeldResource found =
                althing.coordinationAdmin().resource(of.kind(), name.get()).await();
        List<RedisLock> ofRedis = LockListCommand.redisLocksFor(althing, found);
        if (!ofRedis.isEmpty()) {
            throw CommandFailure.failed("a client of Redis holds " + EscapedText.cell(name.get())
                    + ", so nothing was released; delete the key with `redis-cli -n "
                    + ofRedis.getFirst().database() + " DEL NAME`");
        }
        HeldResource.Holder holder = holder(found, session.get().isEmpty() ? 0 : LeaseId.read(session.get()));
        String from = "session " + LeaseId.show(holder.session())
                + (holder.label().isEmpty() ? "" : " (" + EscapedText.cell(holder.label()) + ")");
        confirmation.ask("release the " + Json.word(of.kind()) + " " + EscapedText.cell(name.get()) + " of"
                + " " + from + " by force"
                + ", token " + holder.token() + ", which learns of it only with its next heartbeat");
        try {
            long revision = althing.coordinationAdmin()
                    .forceRelease(of.kind(), name.get(), holder)
                    .await();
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

    private HeldResource.Holder holder(HeldResource found, long wanted) {
        List<HeldResource.Holder> meant = found.holders().stream()
                .filter(each -> wanted == 0 || each.session() == wanted)
                .toList();
        String what = "the " + Json.word(of.kind()) + " " + EscapedText.cell(name.get());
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
