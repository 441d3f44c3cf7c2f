/// The HTTP routes that Apollo's client library calls to find members, read configurations and wait
/// for changes.
@NullMarked
package io.althing.protocol.apollo.client;

import org.jspecify.annotations.NullMarked;
