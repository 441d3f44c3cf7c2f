/// Loads the files of `--init` into a new cluster. [InitialPlan] turns the data into commands
/// before the member touches its data directory, and [InitialLoader] writes them to the log.
@NullMarked
package io.althing.server.initial;

import org.jspecify.annotations.NullMarked;
