package io.althing.cli.migrate.database;

import com.google.protobuf.ByteString;
import io.althing.api.v1.ConfigFile;
import io.althing.api.v1.MigratedCanary;
import io.althing.api.v1.MigratedConfig;
import io.althing.api.v1.MigrationItem;
import io.althing.cli.migrate.engine.Attempts;
import io.althing.cli.migrate.engine.Findings;
import io.althing.cli.migrate.engine.Findings.Level;
import io.althing.cli.migrate.engine.Items;
import io.althing.cli.migrate.engine.MigrationSource;
import io.althing.cli.migrate.live.SourceSystem.Location;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The base class of the sources whose configuration is in a database.
///
/// After the switch, changes are copied from Althing back to the database. If the old system cannot
/// store a namespace, the other namespaces are still copied. The migration warns about that
/// namespace and keeps it in its queue, so its lag grows and a rollback is refused.
public abstract class DatabaseSource implements MigrationSource {
    private static final int TEXT_LENGTH_MAX = 1 << 20;
    private static final int CANARIES_MAX = 20;
    private static final int REQUEST_BYTES_DEFAULT = 1_500_000;
    private static final int REJECTED_MAX = 10_000;
    private static final Duration RETRY = Duration.ofSeconds(10);
    private static final Pattern SECRET = Pattern.compile("\\{cipher:[1-9][0-9]{0,8}:[A-Za-z0-9_-]{38,}}");
    private static final Pattern NAME = Pattern.compile("([^/\\p{Cntrl}]{1,256}/){4}[^/\\p{Cntrl}]{1,256}");

    protected final SourceDatabase database;
    protected final WriteGate gate;
    protected final ConfigPrefix prefix;
    private final Consumer<String> warnings;
    private final Attempts<ByteString> rejected = new Attempts<>();

    protected DatabaseSource(
            SourceDatabase database, Location location, ConfigPrefix prefix, Consumer<String> warnings) {
        this.database = database;
        this.gate = new WriteGate(database, location);
        this.prefix = prefix;
        this.warnings = warnings;
    }

    /// Returns the writes that the closed source rejects.
    protected abstract List<WriteGate.Trigger> triggers() throws IOException;

    /// Writes items to the source.
    ///
    /// @return for each item that the source cannot hold, the rest of a sentence that says why
    protected abstract Map<ByteString, String> store(List<MigrationItem> items) throws IOException;

    /// Returns the item for a namespace of the source. If the cluster cannot hold the namespace,
    /// the item has only the obstacle.
    public static MigrationItem item(ByteString name, MigratedConfig.Builder config) {
        List<String> texts = Stream.concat(
                        Stream.of(config.getRelease(), config.getDraft(), config.getBranch()),
                        config.getCanariesList().stream().map(MigratedCanary::getFile))
                .map(ConfigFile::getText)
                .toList();
        String obstacle = config.getObstacle();
        if (texts.stream().anyMatch(text -> text.length() > TEXT_LENGTH_MAX)) {
            obstacle = "has more than 1,048,576 characters";
        } else if (config.getCanariesCount() > CANARIES_MAX) {
            obstacle = "has more than " + CANARIES_MAX + " gray releases";
        } else if (texts.stream()
                .anyMatch(text ->
                        text.contains("{cipher:") && SECRET.matcher(text).find())) {
            obstacle = "has a text that looks like one of Althing's encrypted secrets";
        }
        return MigrationItem.newBuilder()
                .setName(name)
                .setConfig(
                        obstacle.isEmpty()
                                ? config
                                : MigratedConfig.newBuilder().setObstacle(obstacle))
                .build();
    }

    @Override
    public final void inspect(MigrationItem item, Findings findings) {
        String name = Items.shown(item.getName());
        MigratedConfig config = item.getConfig();
        if (!NAME.matcher(item.getName().toStringUtf8()).matches()) {
            findings.add(Level.ERROR, "a name is empty, or has a slash or a control character: delete it", name);
        } else if (!config.getObstacle().isEmpty()) {
            findings.add(Level.ERROR, "a namespace " + config.getObstacle() + ": change or delete it", name);
        } else if (item.getSerializedSize() > REQUEST_BYTES_DEFAULT) {
            findings.add(Level.WARNING, "namespaces above 1.5 MB need a greater --max-request-bytes", name);
        }
        if (config.getCanariesCount() > 0) {
            findings.add(Level.NOTE, "gray releases become canaries", name);
        }
        if (config.hasDraft() || config.hasBranch()) {
            findings.add(Level.NOTE, "items that are not released become drafts", name);
        }
    }

    /// Reports the database's version, and whether its user may write.
    ///
    /// @param table a table of the source with a column `id`
    protected final void checkDatabase(Findings findings, String table) throws IOException {
        findings.add(
                Level.NOTE,
                "the database has the version "
                        + database.run("SELECT VERSION()").getFirst().text(0));
        if (!gate.isAllowed("CREATE TABLE IF NOT EXISTS " + table + " (id INT); UPDATE " + table
                + " SET id = id WHERE 0; DELETE FROM " + table + " WHERE 0; INSERT IGNORE INTO " + table
                + " (id) SELECT 0 FROM DUAL WHERE 0")) {
            findings.add(
                    Level.ERROR,
                    "the database's user cannot write the way back: grant it CREATE, INSERT, UPDATE and DELETE");
        }
        if (!gate.canClose()) {
            findings.add(
                    Level.WARNING,
                    "the database's user cannot create the triggers that close the source: grant it TRIGGER, and set"
                            + " log_bin_trust_function_creators if the binary log is on");
        }
    }

    /// Adds a finding with the number of rows that a query counts, unless that is 0.
    protected final void count(Findings findings, Level level, String query, String text) throws IOException {
        long count = database.number("SELECT COUNT(*) FROM " + query);
        if (count > 0) {
            findings.add(level, text + " (" + count + ")");
        }
    }

    /// These writes are not conditional, so they do not call the guard.
    @Override
    public final List<ByteString> write(List<MigrationItem> items, long numberMax, Guard guard) throws IOException {
        List<ByteString> deferred = new ArrayList<>();
        List<MigrationItem> due = new ArrayList<>();
        for (MigrationItem item : items) {
            if (rejected.isDue(item.getName(), item.hashCode(), System.nanoTime())) {
                due.add(item);
            } else {
                deferred.add(item.getName());
            }
        }
        Map<ByteString, String> obstacles = due.isEmpty() ? Map.of() : store(due);
        for (MigrationItem item : due) {
            boolean isKnown = rejected.isRepeated(item.getName(), item.hashCode());
            rejected.names().remove(item.getName());
            if (obstacles.get(item.getName()) instanceof String obstacle) {
                deferred.add(item.getName());
                if (rejected.names().size() < REJECTED_MAX) {
                    rejected.note(item.getName(), item.hashCode(), System.nanoTime() + RETRY.toNanos(), obstacle);
                    if (!isKnown) {
                        warnings.accept("WARNING: " + Items.shown(item.getName()) + " is not copied back, because it "
                                + obstacle + ": a rollback is refused until you change that");
                    }
                }
            }
        }
        return deferred;
    }

    /// Configuration has no locks, and so no stand-ins.
    @Override
    public final void release(List<MigrationItem> items) {}

    @Override
    public final String mark() throws IOException {
        return gate.mark();
    }

    @Override
    public final void replaceMark(String expected, String next) throws IOException {
        gate.replaceMark(expected, next);
    }

    @Override
    public final boolean isSlow() {
        return true;
    }

    @Override
    public final ByteString planLock() throws IOException {
        return gate.canClose() ? ByteString.copyFromUtf8("triggers") : ByteString.EMPTY;
    }

    @Override
    public final void prepareLock() throws IOException {
        gate.install(triggers());
    }

    @Override
    public final void lock(ByteString plan, boolean isRepeated) throws IOException {
        gate.close(triggers());
    }

    @Override
    public final void unlock(ByteString plan) throws IOException {
        gate.open();
    }

    /// No write can commit after the source has been closed.
    @Override
    public final Duration settleTime() {
        return Duration.ZERO;
    }

    @Override
    public void leave() throws IOException {
        gate.remove();
    }

    @Override
    public void close() {
        database.close();
    }
}
