package io.althing.platform.history;

import io.althing.node.Member;
import io.althing.node.Outcome;
import io.althing.platform.error.RequestErrors;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.search.NameSource.Scope;
import io.althing.store.auth.PermissionSpace;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.KeyCondition;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The [ChangeSource] for etcd's keys. It describes their changes for the list of recent changes,
/// and restores their old versions.
record ClientKeyChanges(Member member) implements ChangeSource.Versioned {
    static final String KIND = "key";

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public int keyspace() {
        return ChangeSource.CLIENT_KEYSPACE;
    }

    @Override
    public @Nullable Subject describe(Scope scope, Bytes key, long revision) {
        return scope.may(toRead(key)) ? new Subject(key, "", "", key) : null;
    }

    @Override
    public KeyRange keysOf(Bytes name) {
        return KeyRange.single(name);
    }

    @Override
    public ReadPermission toRead(Bytes name) {
        return ReadPermission.of(PermissionSpace.KEYS, name);
    }

    @Override
    public ReadPermission toWrite(Bytes name) {
        return ReadPermission.toWrite(PermissionSpace.KEYS, name);
    }

    @Override
    public Bytes valueOf(Scope scope, KeyValue version) {
        return version.value();
    }

    @Override
    public @Nullable KeyValue current(Scope scope, Bytes key) {
        List<KeyValue> found = scope.store().rangeWithoutValues(keysOf(key)).pairs();
        return found.isEmpty() ? null : found.getFirst();
    }

    @Override
    public CompletableFuture<?> restore(Scope scope, KeyValue version, @Nullable KeyValue current) {
        long revision = current == null ? 0 : current.modRevision();
        var isUnchanged = new KeyCondition(
                keysOf(version.key()), KeyCondition.Target.MOD, KeyCondition.Relation.EQUAL, revision, Bytes.EMPTY);
        var put = new Command.Put(version.key(), version.value(), 0, false, false, current != null);
        var transaction = new Command.Transaction(List.of(isUnchanged), List.of(put), List.of());
        var written = new CompletableFuture<Outcome<CommandResult>>();
        member.write(transaction.onBehalfOf(scope.caller()), written::complete);
        return written.thenApply(outcome -> switch (outcome) {
            case Outcome.Unavailable<CommandResult> unavailable -> throw RequestErrors.of(unavailable);
            case Outcome.Answered<CommandResult>(CommandResult.Failed failed) ->
                throw RequestErrors.of(failed.failure());
            case Outcome.Answered<CommandResult>(CommandResult.Transaction done) when done.isSucceeded() -> done;
            case Outcome.Answered<CommandResult> _ -> throw NameVersions.changedMeanwhile();
        });
    }
}
