package io.althing.cli.command;

import io.althing.cli.terminal.Terminal;
import io.althing.client.Althing;
import java.util.concurrent.Callable;

/// The base class of commands that need a connection to the cluster. It declares the common
/// options, connects, calls `execute`, and closes the connection.
public abstract class ClusterCommand implements Callable<Integer>, HasArguments {
    protected final CommonOptions commonOptions;

    protected ClusterCommand(Terminal terminal) {
        this.commonOptions = new CommonOptions(terminal);
    }

    @Override
    public void declare(Arguments arguments) {
        commonOptions.declare(arguments);
    }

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
