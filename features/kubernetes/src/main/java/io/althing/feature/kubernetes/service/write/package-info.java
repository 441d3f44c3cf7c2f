/// Creations, updates, patches and deletions. Each is computed before the log, for the state that a member has read.
@NullMarked
package io.althing.feature.kubernetes.service.write;

import org.jspecify.annotations.NullMarked;
