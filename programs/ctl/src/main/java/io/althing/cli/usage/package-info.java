/// The commands that show who uses what, and the warning before a deletion.
@NullMarked
package io.althing.cli.usage;

import org.jspecify.annotations.NullMarked;
