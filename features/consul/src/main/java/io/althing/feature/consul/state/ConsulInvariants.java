package io.althing.feature.consul.state;

import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.data.KeyValue;
import io.althing.store.module.KeyspaceView;
import java.util.List;

/// What must hold between the keys of every state.
final class ConsulInvariants {
    private static final KeyRange ALL = KeyRange.prefix(Bytes.EMPTY);

    private final KeyspaceView keys;
    private final ConsulView view;

    ConsulInvariants(KeyspaceView keys) {
        this.keys = keys;
        this.view = new ConsulView(keys);
    }

    void check() {
        for (KeyValue pair : range(ALL)) {
            require(pair.lease() == 0 || keys.hasLease(pair.lease()), "the lease of key " + pair.key() + " exists");
        }
        range(ConsulKeys.entries("")).forEach(this::checkEntry);
        for (KeyValue pair : range(KeyRange.prefix(ConsulKeys.SESSIONS))) {
            require(pair.lease() != 0, "a session is attached to its lease");
        }
        for (KeyValue pair : range(ConsulKeys.lockDelays())) {
            String key = ConsulKeys.text(pair.key());
            var entry = view.entry(key);
            require(pair.lease() != 0, "the lock delay of " + key + " has an end");
            require(entry == null || entry.session() == null, "no session holds the lock of " + key + " in its delay");
        }
        for (KeyValue pair : range(KeyRange.prefix(ConsulKeys.QUERIES))) {
            var query = RecordCodec.query(pair).value();
            var name = keys.get(ConsulKeys.queryName(query.name()));
            require(
                    !query.hasName() || name != null && name.value().equals(pair.key()),
                    "query " + query.id() + " is found by its name");
        }
        for (KeyValue pair : range(ConsulKeys.queryNames())) {
            require(keys.get(pair.value()) != null, "the query named " + ConsulKeys.text(pair.key()) + " exists");
        }
        for (KeyValue pair : range(ConsulKeys.foldedQueryNames())) {
            var query = view.query(ConsulKeys.id(pair.value()));
            require(
                    query != null
                            && ConsulKeys.foldedQueryName(query.value().name()).equals(pair.key()),
                    "a query is named " + ConsulKeys.text(pair.key()) + " in some case");
        }
        require(view.events().size() <= ConsulModule.EVENTS_MAX, "only the last events are stored");
        require(
                keys.count(KeyRange.prefix(ConsulKeys.DELETIONS)) <= KvWriter.DELETION_FOLDERS_MAX,
                "the number of records of deletions is limited");
    }

    private List<KeyValue> range(KeyRange range) {
        return keys.range(range, Integer.MAX_VALUE);
    }

    private void checkEntry(KeyValue pair) {
        var entry = RecordCodec.entry(pair);
        var id = entry.session();
        if (id == null) {
            require(pair.lease() == 0, entry.key() + " is not locked and has no lease");
            return;
        }
        var session = view.session(id);
        require(
                session != null && session.value().lease() == pair.lease(),
                entry.key() + " is attached to the lease of the session that has locked it");
    }

    private static void require(boolean holds, String invariant) {
        if (!holds) {
            throw new IllegalStateException("does not hold: " + invariant);
        }
    }
}
