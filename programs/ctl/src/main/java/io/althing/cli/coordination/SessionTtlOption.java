package io.althing.cli.coordination;

import io.althing.cli.command.Argument;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.CommandFailure;
import io.althing.client.coordination.SessionOptions;
import java.time.Duration;

/// The option `--ttl`, which says how long the session survives without contact with the cluster.
final class SessionTtlOption extends ArgumentGroup {
    private final Argument<Integer> seconds = option(
            "--ttl", "SECONDS", "the lock is lost after this time without contact to the cluster; 15 by default", 15);

    SessionOptions session() {
        if (seconds.get() < 1) {
            throw CommandFailure.misused("--ttl must be at least 1 second");
        }
        return SessionOptions.defaults().application("althing ctl").ttl(Duration.ofSeconds(seconds.get()));
    }
}
