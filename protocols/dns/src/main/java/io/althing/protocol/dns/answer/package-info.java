/// Computes the response to a DNS query. Members use this package with the replicated registry, and
/// agents use it with their cache.
@NullMarked
package io.althing.protocol.dns.answer;

import org.jspecify.annotations.NullMarked;
