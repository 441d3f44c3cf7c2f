/// Handles the connections of Seata's clients: receives their requests, and calls them to commit or
/// roll back branches.
@NullMarked
package io.althing.protocol.seata.connection;

import org.jspecify.annotations.NullMarked;
