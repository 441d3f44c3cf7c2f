package io.althing.cli.coordination;

import io.althing.cli.command.Argument;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.CtlCommand;
import io.althing.cli.command.LeaseId;
import io.althing.cli.terminal.EscapedText;
import io.althing.cli.terminal.Json;
import io.althing.client.Althing;
import io.althing.client.coordination.Election;
import io.althing.client.coordination.Leadership;
import io.althing.client.coordination.LockState;
import io.althing.client.coordination.Observation;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.error.AlthingException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;

/// The command `elect`. It campaigns in an election and leads it, or with `--listen` shows its
/// leaders.
public final class ElectCommand extends CtlCommand {
    private final Argument<List<String>> words = parameters(
            "NAME [VALUE] [-- COMMAND...]", "the election, the value to publish, and the command to run while leading");
    private final Argument<Boolean> isFollowing = flag("-l,--listen,--observe", "show the leader, and each new one");
    private final Argument<Long> count = option("--count", "N", "with --listen, end after N leaders", Long.MAX_VALUE);
    private final SessionTtlOption ttl = include(new SessionTtlOption());

    @Override
    public Integer call() throws InterruptedException {
        if (words.get().isEmpty()
                || (isFollowing.get() ? words.get().size() > 1 : words.get().size() < 2)) {
            throw CommandFailure.misused(
                    "`elect NAME VALUE [-- COMMAND]` leads, and `elect --listen NAME` follows; observers see VALUE");
        }
        if (count.get() < 1) {
            throw CommandFailure.misused("--count must be at least 1");
        }
        return isFollowing.get() ? follow() : lead();
    }

    private int lead() throws InterruptedException {
        SessionOptions session = ttl.session();
        String name = words.get().getFirst();
        List<String> command = words.get().subList(2, words.get().size());
        try (Althing althing = commonOptions.connect(options -> options.session(session));
                GuardedProcess held = new GuardedProcess(commonOptions, althing, "leading " + name);
                Leadership leadership = althing.locks()
                        .election(name)
                        .campaign(commonOptions.bytes(words.get().get(1)))
                        .await()) {
            if (!command.isEmpty()) {
                return held.run(leadership.grant(), command, Map.of("ALTHING_ELECTION", name));
            }
            long token = leadership.grant().token();
            commonOptions.print(
                    "leading " + name + ", token " + token + "; Ctrl-C resigns",
                    Json.of("election", name).with("token", token));
            commonOptions.terminal().out().flush();
            throw held.awaitLoss(leadership.grant());
        }
    }

    private int follow() throws InterruptedException {
        AtomicLong remaining = new AtomicLong(count.get());
        BlockingQueue<Optional<AlthingException>> end = new LinkedBlockingQueue<>();
        try (Althing althing = commonOptions.connect()) {
            Election election = althing.locks().election(words.get().getFirst());
            // Read the leader once, so that the command fails if no member responds. The observation would retry.
            election.leader().await();
            try (Observation _ = election.observe(
                    leader -> {
                        long before = remaining.getAndDecrement();
                        if (before > 0) {
                            show(leader);
                        }
                        if (before == 1) {
                            end.add(Optional.empty());
                        }
                    },
                    failure -> end.add(Optional.of(failure)))) {
                Optional<AlthingException> failure = end.take();
                if (failure.isPresent()) {
                    throw failure.get();
                }
            }
        }
        return 0;
    }

    private void show(Optional<LockState.Holder> leader) {
        var json = Json.of("election", words.get().getFirst()).with("isLed", leader.isPresent());
        leader.ifPresent(holder -> json.with("value", holder.value())
                .with("token", holder.token())
                .with("session", LeaseId.show(holder.session())));
        commonOptions.print(
                leader.map(holder -> EscapedText.escaped(holder.value()) + "  token " + holder.token())
                        .orElse("no leader"),
                json);
        commonOptions.terminal().out().flush();
    }
}
