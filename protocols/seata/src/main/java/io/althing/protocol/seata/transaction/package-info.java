/// Translates the requests of Seata's clients into reads and writes of the transaction log, and
/// builds the responses.
@NullMarked
package io.althing.protocol.seata.transaction;

import org.jspecify.annotations.NullMarked;
