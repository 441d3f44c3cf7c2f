/// The state machine of the transaction log. It records the participants of each transaction, the
/// decision, and the calls that are still to be made. The same log serves the SDK, HTTP and gRPC
/// clients, and Seata's clients.
@NullMarked
package io.althing.feature.transactions.state;

import org.jspecify.annotations.NullMarked;
