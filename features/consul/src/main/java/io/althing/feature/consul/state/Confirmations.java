package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulTables.CONFIRMED;
import static io.althing.feature.consul.state.ConsulTables.ENTRIES;
import static io.althing.feature.consul.state.ConsulTables.LAST_CHANGES;
import static io.althing.feature.consul.state.ConsulTables.REQUESTED;
import static io.althing.feature.consul.state.ConsulTables.UNCONFIRMED;

import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.platform.state.Empty;
import io.althing.platform.state.RefusalException;
import io.althing.platform.state.Row;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;

/// Tracks which keys are known to have the last change of a Consul that the cluster replaces.
///
/// To be sure that it has all changes of a Consul, the follower of a migration must let Consul walk
/// all keys after the last write. So that writes need not pause for that, a switch opens the keys
/// at once, but as *unconfirmed*. A request for an unconfirmed key is held back, and the follower
/// copies and confirms that key first. After its walk, the follower confirms all other keys.
/// A confirmed key is never copied again, because clients may have changed it here.
///
/// Only followers of Althing 1.0 make keys unconfirmed. This class remains to apply their entries
/// of the log, and to refuse requests for such keys.
public final class Confirmations {
    /// So many names are confirmed on request. Further requests wait until all keys are confirmed.
    static final int NAMES_MAX = 20_000;

    /// A request for a longer name waits until all keys are confirmed.
    private static final int NAME_BYTES_MAX = 512;

    /// A request for a prefix with more keys waits until all keys are confirmed.
    private static final int PREFIX_KEYS_MAX = 1_000;

    /// The most migrations that can have unconfirmed keys. It equals the limit on concurrent live migrations.
    static final int MIGRATIONS_MAX = 16;

    /// An unconfirmed name, and the lease of its migration.
    private record Missing(KeyScope name, long lease) {}

    private Confirmations() {}

    /// Returns whether clients may read and write all these names.
    public static boolean hasAll(KeyspaceView keys, List<KeyScope> names) {
        return names.isEmpty() || missing(keys, names).isEmpty();
    }

    /// Returns whether any migration has unconfirmed keys.
    static boolean areDue(KeyspaceView keys) {
        return !UNCONFIRMED.all().isEmpty(keys);
    }

    /// Returns the refusal for a request that needs an unconfirmed name.
    public static RefusalException refusal() {
        return Reason.UNCONFIRMED.because("the follower of a migration has not yet confirmed the last change of this"
                + " key in the old Consul, and nothing was changed: try again, and see `ctl migrate status`");
    }

    private static List<Missing> missing(KeyspaceView keys, List<KeyScope> names) {
        List<Missing> found = new ArrayList<>();
        for (Row<String, Empty> migration : UNCONFIRMED.all().rows(keys, MIGRATIONS_MAX)) {
            String prefix = migration.key();
            for (KeyScope name : names) {
                KeyScope own = name.isPrefix() && prefix.startsWith(name.key()) ? new KeyScope(true, prefix) : name;
                if (own.key().startsWith(prefix) && !isConfirmed(keys, own)) {
                    found.add(new Missing(own, migration.lease()));
                }
            }
        }
        return found;
    }

    private static boolean isConfirmed(KeyspaceView keys, KeyScope name) {
        String key = name.key();
        // Consul has no empty key.
        return key.isEmpty() && !name.isPrefix() || CONFIRMED.contains(keys, name) || hasConfirmedPrefix(keys, key);
    }

    /// Looks at the confirmed prefixes up to the key, in their order. If one differs from the key
    /// at some character, all prefixes that share no more with the key are skipped.
    private static boolean hasConfirmedPrefix(KeyspaceView keys, String key) {
        var candidates = CONFIRMED.where(true).through(true, key);
        int end = 0;
        while (candidates.from(true, key.substring(0, end)).first(keys) instanceof Row<KeyScope, Empty> row) {
            String prefix = row.key().key();
            if (key.startsWith(prefix)) {
                return true;
            }
            keys.budget().step(10);
            while (end < key.length() && end < prefix.length() && key.charAt(end) == prefix.charAt(end)) {
                end++;
            }
            if (end == key.length()) {
                return false;
            }
            end = key.offsetByCodePoints(end, 1);
        }
        return false;
    }

    private static boolean mayRequest(KeyspaceView keys, KeyScope name) {
        return Bytes.utf8(name.key()).length() <= NAME_BYTES_MAX
                && !REQUESTED.contains(keys, name)
                && REQUESTED.all().count(keys) + CONFIRMED.all().count(keys) < NAMES_MAX
                && (!name.isPrefix() || ENTRIES.startingWith(name.key()).count(keys) <= PREFIX_KEYS_MAX);
    }

    static void request(List<KeyScope> names, Workspace keys) {
        for (Missing each : missing(keys, names)) {
            if (mayRequest(keys, each.name())) {
                REQUESTED.put(keys, each.name(), Empty.VALUE, each.lease());
            }
        }
    }

    static void execute(ConsulRequest.ConfirmKeys request, Workspace keys) {
        KeyCopy.requireLease(request.lease(), keys);
        String prefix = request.prefix();
        switch (request.stage()) {
            case BEGIN -> {
                end(prefix, keys);
                if (UNCONFIRMED.all().count(keys) >= MIGRATIONS_MAX) {
                    throw Reason.UNCONFIRMED.because("too many migrations have unconfirmed keys: try again");
                }
                UNCONFIRMED.put(keys, prefix, Empty.VALUE, request.lease());
                // A query for a missing key would otherwise have a lower index than in the source.
                LAST_CHANGES.add(keys, ConsulTables.Change.OTHER_DELETIONS);
            }
            case CONTINUE -> confirm(request, keys);
            case END -> {
                confirm(request, keys);
                end(prefix, keys);
            }
        }
    }

    private static void confirm(ConsulRequest.ConfirmKeys request, Workspace keys) {
        if (UNCONFIRMED.contains(keys, request.prefix())) {
            request.keys().stream()
                    .filter(each -> !isConfirmed(keys, new KeyScope(false, each.key())))
                    .forEach(each -> KeyCopy.copyIfChanged(each, request.lease(), keys));
            for (KeyScope name : request.names()) {
                if (REQUESTED.contains(keys, name)) {
                    REQUESTED.delete(keys, name);
                    CONFIRMED.put(keys, name, Empty.VALUE, request.lease());
                }
            }
        }
    }

    private static void end(String prefix, Workspace keys) {
        UNCONFIRMED.delete(keys, prefix);
        for (boolean isPrefix : List.of(false, true)) {
            REQUESTED.startingWith(isPrefix, prefix).delete(keys, NAMES_MAX);
            CONFIRMED.startingWith(isPrefix, prefix).delete(keys, NAMES_MAX);
        }
    }
}
