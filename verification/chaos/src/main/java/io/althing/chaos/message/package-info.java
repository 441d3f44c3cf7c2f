/// A client load that produces and consumes messages of a topic, and the checks of their delivery.
@NullMarked
package io.althing.chaos.message;

import org.jspecify.annotations.NullMarked;
