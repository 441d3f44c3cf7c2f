/// What topics, consumer groups and messages consist of. Immutable.
@NullMarked
package io.althing.feature.messaging.state.model;

import org.jspecify.annotations.NullMarked;
