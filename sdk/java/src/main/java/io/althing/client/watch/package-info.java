/// Watches, which deliver the changes of keys from a given revision on. A watch survives the
/// failure of its member without losing or repeating events.
@NullMarked
package io.althing.client.watch;

import org.jspecify.annotations.NullMarked;
