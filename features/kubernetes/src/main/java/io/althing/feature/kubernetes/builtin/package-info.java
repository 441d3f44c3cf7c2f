/// The built-in kinds: their names, and the fields that the server sets in them.
@NullMarked
package io.althing.feature.kubernetes.builtin;

import org.jspecify.annotations.NullMarked;
