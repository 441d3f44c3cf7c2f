package io.althing.cli.command;

import io.althing.client.Althing;

/// The base class of commands that need a connection to the cluster. It declares the common
/// options, connects, calls `execute`, and closes the connection.
public abstract class ClusterCommand extends CtlCommand {
    protected abstract void execute(Althing althing) throws Exception;

    protected Althing connect() {
        return commonOptions.connect();
    }

    @Override
    public Integer call() throws Exception {
        try (Althing althing = connect()) {
            execute(althing);
        }
        return 0;
    }
}
