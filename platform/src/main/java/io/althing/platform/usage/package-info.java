/// Measures and limits what each user uses at one member: requests, bytes, connections and watches.
/// The limit on stored bytes is enforced by the store instead.
@NullMarked
package io.althing.platform.usage;

import org.jspecify.annotations.NullMarked;
