/// The commands of `althing ctl` that work on files and therefore need the server's libraries:
/// `init`, `snapshot`, `history` and `backup`. The module `ctl` has all other commands.
@NullMarked
package io.althing.server.ctl;

import org.jspecify.annotations.NullMarked;
