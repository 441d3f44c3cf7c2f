/// The replicated state of features, as typed tables of records.
///
/// A feature declares each `Table` as a constant, and lists its tables in a subclass of
/// `TypedStateMachine`. To change the state, a client or a controller proposes an operation, which
/// is a record. Every member then applies the operation to its own copy of the tables. An operation
/// either takes effect as a whole, or ends with a `Refusal` and changes nothing.
///
/// A `Slice` reads a range of a table, if necessary page by page. An index is a table of keys that
/// another table keeps up to date. A `Timer` is a row that becomes due at a given time.
///
/// All code that runs while an operation is applied must be deterministic, so that the members keep
/// the same state.
@NullMarked
package io.althing.platform.state;

import org.jspecify.annotations.NullMarked;
