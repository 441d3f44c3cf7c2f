package io.althing.compatibility.differential;

import java.util.function.Function;
import org.apache.jute.Record;

/// One request of a client, or a change of its connection.
///
/// @param session the number of the client
/// @param type the operation code of ZooKeeper, or one of the constants here
/// @param text for people
/// @param request makes the request in a tree below the given node
record Operation(int session, int type, String text, Function<String, Record> request) {
    /// Breaks the connection, continues the session on another one, and sets watches there.
    static final int RECONNECT = 1000;

    @Override
    public String toString() {
        return "client " + session + ": " + text;
    }
}
