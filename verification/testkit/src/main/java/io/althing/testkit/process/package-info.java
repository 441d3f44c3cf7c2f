/// Helpers that start server processes, wait for conditions and delete folders. They are meant for
/// Althing's own tools and tests, and their API may change.
@NullMarked
package io.althing.testkit.process;

import org.jspecify.annotations.NullMarked;
