/// Starts real database servers for tests and examples. These classes are meant for Althing's own
/// tools, and their API may change.
@NullMarked
package io.althing.testkit.database;

import org.jspecify.annotations.NullMarked;
