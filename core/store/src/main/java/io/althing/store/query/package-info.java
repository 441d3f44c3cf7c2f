/// Executes range queries and conditions on the keys of clients, at the current or a past revision.
/// The same code serves reads of the published state and reads inside a command.
@NullMarked
package io.althing.store.query;

import org.jspecify.annotations.NullMarked;
