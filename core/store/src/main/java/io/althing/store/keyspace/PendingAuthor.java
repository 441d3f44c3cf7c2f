package io.althing.store.keyspace;

import io.althing.store.auth.User;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.command.Command;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.ChangeAuthor;
import io.althing.store.data.KeyRange;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.module.ApplySupervisor;
import io.althing.store.module.ClusterTime;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import org.jspecify.annotations.Nullable;

/// Collects the [ChangeAuthor] of the command that is being applied. Used on the apply thread only.
public final class PendingAuthor {
    private static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY, null);

    private final ByteWriter scratch = new ByteWriter(64);
    private StateMachineModules modules = StateMachineModules.NONE;
    private ApplySupervisor supervisor = ApplySupervisor.STRICT;
    private long atMillis;
    private boolean isRecorded;
    private int position;
    private String user = "";
    private ChangeAuthor.Cause cause = ChangeAuthor.Cause.REQUEST;

    public void beginEntry(StateMachineModules installed, ApplySupervisor ofEntry, ClusterTime time) {
        modules = installed;
        supervisor = ofEntry;
        atMillis = time.dates().calendarMillis();
    }

    public void beginCommand(Command command, int positionInEntry, int featureLevel) {
        Command asked = command instanceof Command.Audited audited ? audited.command() : command;
        user = asked instanceof Command.Authenticated named && !isOfMember(named) ? named.user() : "";
        position = positionInEntry;
        isRecorded = featureLevel >= FeatureLevel.SECOND;
        cause = ChangeAuthor.Cause.REQUEST;
    }

    /// Members act as root without a login. The history must not blame the administrator for that.
    private static boolean isOfMember(Command.Authenticated command) {
        return command.proofs().isEmpty() && command.user().equals(User.ROOT);
    }

    /// Notes that the command ends a lease. Other leases that end with it do not change the cause.
    public void leaseEnds(boolean isExpiry) {
        if (cause == ChangeAuthor.Cause.REQUEST) {
            cause = isExpiry ? ChangeAuthor.Cause.LEASE_EXPIRED : ChangeAuthor.Cause.LEASE_ENDED;
        }
    }

    /// Returns the keys of a keyspace whose changes get an author, or null for none.
    @Nullable
    KeyRange authoredKeys(int keyspace) {
        return isRecorded ? authoredKeys(modules, keyspace) : null;
    }

    /// Returns the keys whose changes get an author from feature level 2 on, or null for none.
    public static @Nullable KeyRange authoredKeys(StateMachineModules modules, int keyspace) {
        if (keyspace == KeyspaceId.CLIENTS) {
            return ALL_KEYS;
        }
        return modules.find(keyspace) instanceof StateMachineModule module ? module.authoredKeys() : null;
    }

    Bytes encode() {
        return new ChangeAuthor(atMillis, user, supervisor.protocolOf(position), cause).encode(scratch);
    }
}
