/// The verbs on objects.
@NullMarked
package io.althing.protocol.kubernetes.objects;

import org.jspecify.annotations.NullMarked;
