/// Topics and consumers.
@NullMarked
package io.althing.client.messaging;

import org.jspecify.annotations.NullMarked;
