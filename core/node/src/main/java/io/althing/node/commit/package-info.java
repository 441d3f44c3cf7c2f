/// Decides when a follower learns that entries are committed. A follower that has no use for that
/// news gets it for several entries at once, which saves it two wake-ups for each entry.
@NullMarked
package io.althing.node.commit;

import org.jspecify.annotations.NullMarked;
