/// A persistent sorted map: one editor creates new versions, while any number of readers keep using
/// older ones. The versions share all unchanged nodes.
///
/// The map is a B+tree whose inner nodes count their entries, so it can find an entry by its
/// position. It knows nothing about the meaning of the entries.
@NullMarked
package io.althing.store.tree;

import org.jspecify.annotations.NullMarked;
