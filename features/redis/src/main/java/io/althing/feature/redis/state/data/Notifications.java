package io.althing.feature.redis.state.data;

import static io.althing.feature.redis.state.data.RedisTables.NOTIFICATIONS;

import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.data.Bytes;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.Workspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects the keyspace notifications of one operation. Not thread-safe.
///
/// Each team has its own value of `notify-keyspace-events`, which applies to the team's keys. All
/// other keys share one value. So no team can turn the notifications of another team on or off.
public final class Notifications {
    /// The owner of the setting for all keys that belong to no team.
    public static final String SHARED = "";

    /// The classes of events that the flag `A` stands for, in the order in which Redis lists them.
    private static final String ALL_CLASSES = "g$lshzxetd";

    private static final String ORDER = ALL_CLASSES + "nKE";

    /// About how many bytes of notifications share one row.
    private static final int ROW_BYTES = 64 << 10;

    private static final int EVENT_BYTES = 32;

    private final Workspace keys;
    private final Consumer<RedisTables.Published> rows;
    private final Map<String, String> flagsByOwner = new TreeMap<>();
    private final List<RedisTables.Notification> pending = new ArrayList<>();
    private long pendingBytes;

    /// @param rows stores a row of notifications among the published messages
    Notifications(Workspace keys, Consumer<RedisTables.Published> rows) {
        this.keys = keys;
        this.rows = rows;
    }

    /// Parses a value of `notify-keyspace-events`, and returns its flags without the alias `A`.
    public static String parse(String value) {
        String given = value.replace("A", ALL_CLASSES);
        String problem = "ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - ";
        if (given.chars().anyMatch(flag -> flag != 'm' && ORDER.indexOf(flag) < 0)) {
            throw new CommandException(problem + "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.");
        }
        if (given.contains("m")) {
            throw new CommandException(problem + "Althing sends no events for missing keys: leave out the flag m");
        }
        var flags = new StringBuilder();
        ORDER.chars().filter(flag -> given.indexOf(flag) >= 0).forEach(flags::appendCodePoint);
        return flags.toString();
    }

    /// Returns flags in the form that `CONFIG GET` shows.
    public static String format(String flags) {
        return flags.replace(ALL_CLASSES, "A");
    }

    /// Returns the owner of the setting that applies to a team, or to users and keys without one.
    public static String ownerOf(@Nullable Team team) {
        return team == null ? SHARED : team.name();
    }

    /// Returns the flags of an owner, in the form that [#parse] returns.
    public static String flagsOf(KeyspaceView keys, String owner) {
        return NOTIFICATIONS.get(keys, new RedisTables.Owner(owner)) instanceof RedisTables.EventFlags row
                ? row.flags()
                : "";
    }

    /// Stores the flags of an owner. This works at the quota, because applications do it when they
    /// start.
    public void setFlags(String owner, String flags) {
        flagsByOwner.put(owner, flags);
        var row = new RedisTables.Owner(owner);
        if (flags.isEmpty()) {
            NOTIFICATIONS.delete(keys, row);
        } else {
            keys.runOutsideQuota(() -> NOTIFICATIONS.put(keys, row, new RedisTables.EventFlags(flags)));
        }
    }

    private String flagsOf(RedisKey key) {
        if (keys.featureLevel() < FeatureLevel.THIRD) {
            return "";
        }
        Team team = keys.auth().isEnabled() ? Removals.teamOf(key.name(), keys.auth(), keys.featureLevel()) : null;
        return flagsByOwner.computeIfAbsent(ownerOf(team), owner -> flagsOf(keys, owner));
    }

    boolean isOn(char eventClass, RedisKey key) {
        return flagsOf(key).indexOf(eventClass) >= 0;
    }

    /// Records an event, if its class is turned on for the key.
    void add(char eventClass, String event, RedisKey key) {
        String flags = flagsOf(key);
        if (flags.indexOf(eventClass) >= 0 && (flags.contains("K") || flags.contains("E"))) {
            pending.add(new RedisTables.Notification(
                    key.database(), key.name(), event, flags.contains("K"), flags.contains("E")));
            pendingBytes += EVENT_BYTES + key.name().length();
            if (pendingBytes >= ROW_BYTES) {
                flush();
            }
        }
    }

    /// Stores the events that have been recorded since the last call.
    void flush() {
        if (!pending.isEmpty()) {
            rows.accept(new RedisTables.Published(Bytes.EMPTY, Bytes.EMPTY, List.copyOf(pending)));
            pending.clear();
            pendingBytes = 0;
        }
    }
}
