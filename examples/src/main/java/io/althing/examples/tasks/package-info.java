/// Programs that use only Ray's Java API, and so run on Althing and on Ray.
@NullMarked
package io.althing.examples.tasks;

import org.jspecify.annotations.NullMarked;
