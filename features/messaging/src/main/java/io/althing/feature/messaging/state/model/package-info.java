/// The immutable value types for topics, consumer groups and messages.
@NullMarked
package io.althing.feature.messaging.state.model;

import org.jspecify.annotations.NullMarked;
