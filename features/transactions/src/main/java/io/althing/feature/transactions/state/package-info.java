/// Transactions across services: which participants there are, what was decided, and which calls
/// are still to make. One record serves the SDK, HTTP and gRPC clients, and Seata's clients.
@NullMarked
package io.althing.feature.transactions.state;

import org.jspecify.annotations.NullMarked;
