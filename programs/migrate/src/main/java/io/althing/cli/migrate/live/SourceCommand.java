package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.cli.migrate.engine.ClusterCalls;
import io.althing.client.Althing;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The base class of the commands that connect to the source of a live migration.
abstract class SourceCommand extends ClusterCommand {
    final SourceKind system;
    private final String description;
    String address = "";
    String name;

    @Nullable
    String prefix;

    SourceCommand(SourceKind system, String description) {
        this.system = system;
        this.description = description;
        this.name = system.kind();
    }

    @Override
    protected void declareFirst(Arguments arguments) {
        arguments.name(system.kind(), description);
        arguments.option(
                "--from",
                system.addressLabel,
                "the servers of the source; by default those of the migration",
                value -> address = value);
        arguments.option(
                "--name", "NAME", "the name of the migration; by default " + system.kind(), value -> name = value);
        arguments.option(
                "--prefix", "PREFIX", "only the names with this prefix, or this subtree", value -> prefix = value);
        system.declare(arguments);
    }

    /// Runs the command.
    ///
    /// @param known the record of the migration; null if it has not begun
    abstract void run(Althing althing, @Nullable Migration known) throws IOException;

    @Override
    protected final void execute(Althing althing) {
        Migration known = ClusterCalls.of(althing.migrations()).find(name).orElse(null);
        if (known != null) {
            if (!known.getKind().equals(system.kind())) {
                throw CommandFailure.misused(
                        "the migration " + name + " is from " + known.getKind() + ": give another --name");
            }
            if (prefix != null && !prefix.equals(known.getPrefix())) {
                throw CommandFailure.misused(
                        "the migration " + name + " has another prefix: omit --prefix, or give another --name");
            }
            prefix = known.getPrefix();
            address = address.isEmpty() ? known.getSource() : address;
        }
        try {
            run(althing, known);
        } catch (IOException e) {
            throw CommandFailure.failed(String.valueOf(e.getMessage()));
        }
    }

    final String prefix() {
        return Objects.requireNonNullElse(prefix, "");
    }

    final SourceKind.Link link(Althing althing) throws IOException {
        if (address.isEmpty()) {
            throw CommandFailure.misused("give the source with --from " + system.addressLabel);
        }
        return system.link(new SourceSystem.Location(name, address, prefix()), althing, commonOptions);
    }
}
