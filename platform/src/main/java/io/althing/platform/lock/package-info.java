/// The one list of the locks of all protocols, and their release by force. Each feature contributes
/// its locks through a `LockSource`.
@NullMarked
package io.althing.platform.lock;

import org.jspecify.annotations.NullMarked;
