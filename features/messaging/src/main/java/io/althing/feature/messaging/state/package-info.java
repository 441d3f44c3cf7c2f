/// The state machine of topics, messages and consumer groups.
@NullMarked
package io.althing.feature.messaging.state;

import org.jspecify.annotations.NullMarked;
