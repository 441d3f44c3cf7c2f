package io.althing.cli.migrate.apollo;

import com.google.protobuf.ByteString;
import io.althing.cli.migrate.database.ConfigPrefix;
import io.althing.cli.migrate.database.IdTail;
import io.althing.cli.migrate.database.MySqlConnection.Row;
import io.althing.cli.migrate.database.SourceDatabase;
import io.althing.cli.migrate.engine.NameFeed;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongConsumer;

/// Collects the changes of Apollo from two tables, to which Apollo adds rows in the transaction of
/// the change. `ReleaseMessage` names each namespace whose clients must read again. `Audit` names
/// edited items and new namespaces.
///
/// A migration can store only one number as the position of its feed, and this feed would need the
/// ids of both tables. So it cannot resume: a restarted migration compares all namespaces.
final class MessageFeed implements NameFeed {
    private static final IdTail.Query MESSAGES = new IdTail.Query("ReleaseMessage", "Id", "", "Message");
    private static final IdTail.Query AUDIT = new IdTail.Query(
            "Audit a",
            "a.Id",
            "LEFT JOIN Item i ON a.EntityName = 'Item' AND i.Id = a.EntityId"
                    + " LEFT JOIN Namespace n ON n.Id = IF(a.EntityName = 'Namespace', a.EntityId, i.NamespaceId)"
                    + " LEFT JOIN AppNamespace d ON a.EntityName = 'AppNamespace' AND d.Id = a.EntityId",
            "COALESCE(n.AppId, d.AppId), COALESCE(n.NamespaceName, d.Name)");

    private final SourceDatabase database;
    private final ConfigPrefix prefix;
    private final LongConsumer numbers;
    private final IdTail messages;
    private final IdTail audit;

    /// The conditions for the changed namespaces. A message has the spelling of a request, so the
    /// stored names must be looked up.
    private final Set<String> changed = new HashSet<>();

    /// Opens a feed that begins now.
    ///
    /// @param numbers receives the id of the newest message
    MessageFeed(SourceDatabase database, ConfigPrefix prefix, LongConsumer numbers) throws IOException {
        this.database = database;
        this.prefix = prefix;
        this.numbers = numbers;
        this.messages = IdTail.fromNow(database, MESSAGES);
        this.audit = IdTail.fromNow(database, AUDIT);
    }

    @Override
    public Set<ByteString> take(boolean isComplete) throws IOException {
        messages.take(row -> {
            String[] names = row.text(1).split("\\+", -1);
            if (names.length == 3) {
                changed.add(ApolloTables.condition(names[0], names[2]));
            }
        });
        numbers.accept(messages.last());
        audit.take(row -> {
            if (!row.text(1).isEmpty()) {
                changed.add(ApolloTables.condition(row.text(1), row.text(2)));
            }
        });
        Set<ByteString> names = new HashSet<>();
        // Deleted rows count too, because their copies must be deleted.
        for (Row row : database.anyOf(
                "SELECT DISTINCT n.AppId, n.ClusterName, n.NamespaceName FROM Namespace n WHERE",
                changed,
                "AND " + ApolloTables.IS_MAIN)) {
            var name = new ConfigPrefix.Name(row.text(0), prefix.environment(), row.text(1), row.text(2));
            if (prefix.includes(name)) {
                names.add(prefix.item(name));
            }
        }
        changed.clear();
        return names;
    }
}
