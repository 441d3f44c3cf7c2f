/// Who may send which request, as each protocol declares it.
@NullMarked
package io.althing.platform.permission;

import org.jspecify.annotations.NullMarked;
