package io.althing.cli.migrate.live;

import io.althing.api.v1.Migration;
import io.althing.cli.command.ArgumentGroup;
import io.althing.cli.command.Arguments;
import io.althing.cli.command.CommonOptions;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Ledger;
import io.althing.cli.migrate.engine.Transfer;
import io.althing.cli.migrate.live.SourceSystem.Location;
import io.althing.client.Althing;
import java.io.IOException;
import java.util.Map;

/// A kind of source, with its own command-line options. Each command has its own instance.
public abstract class SourceKind extends ArgumentGroup {
    private final String kind;
    protected final String addressLabel;

    /// An open connection to both sides.
    public interface Link extends AutoCloseable {
        /// Reports what would not work in the cluster.
        void check(Findings findings, boolean hasBegun) throws IOException;

        /// Throws if a new migration cannot begin, for example because of a wrong password.
        void requireBeginning(boolean isReplacing) throws IOException;

        Transfer transfer(Ledger ledger);

        /// Compares both sides. Returns a line for each difference, by a key that stays the same
        /// while the difference lasts. A later call need only look at the differences of the last
        /// one.
        Map<String, String> differences(Migration migration) throws IOException;

        /// Returns how many items or instances the comparison has seen.
        long compared();

        @Override
        void close();
    }

    /// Creates a kind.
    ///
    /// @param kind the name of the subcommand, which is also the kind of the `MigrationTarget`
    /// @param addressLabel the placeholder for the value of `--from` in the help text
    protected SourceKind(String kind, String addressLabel) {
        this.kind = kind;
        this.addressLabel = addressLabel;
    }

    public final String kind() {
        return kind;
    }

    /// Declares the options that only `migrate follow` has.
    public void declareForFollower(Arguments arguments) {}

    /// Throws a `CommandFailure` if a new migration needs an option that was not given.
    public void requireConsent() {}

    public abstract Link link(Location location, Althing althing, CommonOptions options) throws IOException;
}
