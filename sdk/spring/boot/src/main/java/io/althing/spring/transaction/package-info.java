/// Transactions across services by annotations: [io.althing.spring.transaction.Saga],
/// [io.althing.spring.transaction.Tcc], an outbox for `@Transactional`, and headers that carry the
/// transaction to other services.
@NullMarked
package io.althing.spring.transaction;

import org.jspecify.annotations.NullMarked;
