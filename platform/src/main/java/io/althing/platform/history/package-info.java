/// Shows who has changed what, across features, and restores earlier values.
@NullMarked
package io.althing.platform.history;

import org.jspecify.annotations.NullMarked;
