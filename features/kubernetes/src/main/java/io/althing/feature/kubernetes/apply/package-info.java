/// Server-side apply, and the record of which manager owns which field.
@NullMarked
package io.althing.feature.kubernetes.apply;

import org.jspecify.annotations.NullMarked;
