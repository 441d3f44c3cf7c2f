package io.althing.cli.coordination;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.command.HasArguments;
import io.althing.client.coordination.SessionOptions;
import java.time.Duration;

/// The option `--ttl`, which says how long the session survives without contact with the cluster.
final class SessionTtlOption implements HasArguments {
    private int seconds = 15;

    @Override
    public void declare(Arguments arguments) {
        arguments.option(
                "--ttl",
                "SECONDS",
                "the lock is lost after this time without contact to the cluster; 15 by default",
                int.class,
                value -> seconds = value);
    }

    SessionOptions session() {
        if (seconds < 1) {
            throw CommandFailure.misused("--ttl must be at least 1 second");
        }
        return SessionOptions.defaults().application("althing ctl").ttl(Duration.ofSeconds(seconds));
    }
}
