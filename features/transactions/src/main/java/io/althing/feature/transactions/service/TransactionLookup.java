package io.althing.feature.transactions.service;

import io.althing.feature.transactions.state.TransactionOperation;
import io.althing.feature.transactions.state.TransactionReader;
import io.althing.feature.transactions.state.TransactionRequest;
import io.althing.feature.transactions.state.model.ScopedIds;
import io.althing.feature.transactions.state.model.Transaction;
import io.althing.platform.error.ErrorKind;
import io.althing.platform.read.Consistency;
import io.althing.platform.read.ReadPermission;
import io.althing.platform.read.StateAccess;
import io.althing.store.auth.Caller;
import io.althing.store.auth.Team;
import io.althing.store.cluster.FeatureLevel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the stored id of the transaction that a caller means. An id that begins with a team's name
/// is stored as it is. A random id has no owner, so each team has [its own][ScopedIds]. A transaction
/// of others with such an id looks absent, unless the caller has a permission for it.
public record TransactionLookup(StateAccess<TransactionRequest> state, Caller caller) {
    /// The ids that members issue to Seata's clients: an address, a port and a random number.
    private static final Pattern SEATA_ID = Pattern.compile("\\S+:\\d+:\\d{12,}");

    /// Returns whether there are teams, and an id is random or was issued by a member.
    boolean isScoped(String id) {
        return state.hasTeams()
                && (state.teams().isRandomId(id)
                        || SEATA_ID.matcher(id).matches() && state.teams().ofId(id) == null);
    }

    private String own(String id) {
        return state.teams().ofCaller(caller) instanceof Team team ? ScopedIds.stored(team, id) : id;
    }

    /// Returns the stored id of an existing transaction. If there is none, no transaction of others
    /// has the returned id.
    public String existing(TransactionReader reader, String id) {
        if (!isScoped(id)) {
            return id;
        }
        String own = own(id);
        if (reader.find(own) != null) {
            return own;
        }
        List<String> usable = Stream.concat(
                        Stream.of(id), state.teams().all().stream().map(team -> ScopedIds.stored(team, id)))
                .filter(each -> mayUse(reader, each))
                .toList();
        if (usable.size() > 1 && !usable.contains(id)) {
            throw ErrorKind.FAILED_PRECONDITION.because(
                    "several teams have a transaction with this id: use one of the ids " + String.join(", ", usable));
        }
        return usable.isEmpty() ? own : usable.getFirst();
    }

    /// Works like [#existing(TransactionReader, String)], and asks the leader only if this member
    /// does not have the transaction.
    public CompletableFuture<String> existing(String id) {
        if (!isScoped(id)) {
            return CompletableFuture.completedFuture(id);
        }
        return read(Consistency.SERIALIZABLE, reader -> {
                    String stored = existing(reader, id);
                    boolean isCertain = stored.equals(id) || stored.equals(own(id));
                    return isCertain && reader.find(stored) != null ? stored : "";
                })
                .thenCompose(stored -> stored.isEmpty()
                        ? read(Consistency.LINEARIZABLE, reader -> existing(reader, id))
                        : CompletableFuture.completedFuture(stored));
    }

    /// Returns the id under which to store a new transaction.
    public CompletableFuture<String> ofNew(String id) {
        if (!state.hasTeams() || !state.teams().isRandomId(id) || own(id).equals(id)) {
            return CompletableFuture.completedFuture(id);
        }
        // A repeated request must find the transaction that it has begun below feature level 3.
        return state.read(
                caller,
                ReadPermission.ANY_USER,
                Consistency.SERIALIZABLE,
                keys -> keys.featureLevel() < FeatureLevel.THIRD
                                || new TransactionReader(keys).find(own(id)) == null
                                        && mayUse(new TransactionReader(keys), id)
                        ? id
                        : own(id));
    }

    /// Returns the stored id for an operation.
    CompletableFuture<String> of(TransactionOperation operation) {
        return operation instanceof TransactionOperation.Begin
                ? ofNew(operation.transaction())
                : existing(operation.transaction());
    }

    private boolean mayUse(TransactionReader reader, String stored) {
        return reader.find(stored) instanceof Transaction found
                && (state.mayRead(caller, TransactionAccess.toRead(found))
                        || state.mayRead(
                                caller,
                                ReadPermission.toWrite(TransactionReader.permissionKey(found.application(), stored))));
    }

    private CompletableFuture<String> read(Consistency consistency, Function<TransactionReader, String> read) {
        return state.read(
                caller, ReadPermission.ANY_USER, consistency, keys -> read.apply(new TransactionReader(keys)));
    }
}
