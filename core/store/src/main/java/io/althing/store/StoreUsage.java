package io.althing.store;

import io.althing.store.account.AccountEntry;
import io.althing.store.account.OldVersions;
import io.althing.store.cluster.AuditAction;
import io.althing.store.data.KeyspaceUsage;
import io.althing.store.encoding.KeyspaceId;
import io.althing.store.keyspace.KeyspaceState;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.StateMachineModules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells how much space the keyspaces and the users of a store use. All calls are cheap.
public final class StoreUsage {
    private final PublishedState state;
    private final OldVersions oldVersions;
    private final StateMachineModules modules;
    private final AuditLogWriter audit;

    StoreUsage(PublishedState state, OldVersions oldVersions, StateMachineModules modules, AuditLogWriter audit) {
        this.state = state;
        this.oldVersions = oldVersions;
        this.modules = modules;
        this.audit = audit;
    }

    /// Returns the usage of the keys of clients.
    public KeyspaceUsage ofClients() {
        return of(state.clients(), KeyspaceUsage.ETCD);
    }

    /// Returns the usage of a keyspace.
    ///
    /// @throws IllegalArgumentException if this member has no such keyspace
    public KeyspaceUsage of(int keyspace) {
        if (keyspace == KeyspaceId.CLIENTS) {
            return ofClients();
        }
        for (int i = 0; i < modules().size(); i++) {
            if (modules().get(i).number() == keyspace) {
                return of(state.modules().get(i), modules().get(i).name());
            }
        }
        throw new IllegalArgumentException("this member does not have state machine module " + keyspace);
    }

    /// Returns the usage of all keyspaces, sorted by their numbers.
    public List<KeyspaceUsage> all() {
        var all = new ArrayList<>(List.of(ofClients()));
        modules().forEach(module -> all.add(of(module.number())));
        return all;
    }

    public List<StateMachineModule> modules() {
        return modules.all();
    }

    /// Returns an upper bound of what an account stores in one keyspace.
    public long bytesOfAccount(long account, int keyspace) {
        long elsewhere = all().stream()
                .filter(each -> each.keyspace() != keyspace)
                .map(each -> state.accounts().get(AccountEntry.keyOf(account, each.keyspace())))
                .mapToLong(part -> part == null ? 0 : part.storedBytes)
                .sum();
        return state.account(account).storedBytes - elsewhere;
    }

    /// Returns the size of the old versions that are charged to the user with
    /// this [io.althing.store.auth.User#account].
    public long oldBytesOfAccount(long account) {
        return oldVersions.bytesOfAccount(account, _ -> true);
    }

    /// Returns the size of an account's old versions without those in long histories.
    public long limitedOldBytes(long account) {
        return oldVersions.bytesOfAccount(
                account,
                keyspace -> !(modules.find(keyspace) instanceof StateMachineModule module)
                        || module.history().isChargedToUsers());
    }

    /// Returns the size of an account's old versions in one keyspace.
    public long oldBytesOfAccount(long account, int keyspace) {
        return oldVersions.bytesOfAccount(account, each -> each == keyspace);
    }

    /// Returns the module with a number, or null if this member does not have it.
    public @Nullable StateMachineModule module(int number) {
        return modules.find(number);
    }

    /// Returns the size of the audit log, as it counts against its quota.
    public long auditBytes() {
        return audit.bytes();
    }

    /// Returns the size of the audit log, and how much of it counts against this action of a user.
    public AuditLogReader.Usage ofAudit(String user, AuditAction action, long retentionMillis) {
        var auth = state.authState();
        List<String> owners = action.isFailedLogin()
                ? List.of(action.subject(), auth.ownerOfName(action.subject()) + "-")
                : List.of(user, auth.payerOf(user));
        return audit.usage(owners, action, state.time().millis() - retentionMillis);
    }

    private KeyspaceUsage of(KeyspaceState keyspace, String name) {
        int number = keyspace.number();
        return new KeyspaceUsage(
                number,
                name,
                keyspace.keys().size(),
                keyspace.liveBytes(),
                oldVersions.bytesOfKeyspace(number),
                oldVersions.bytesEverSuperseded(number));
    }
}
