/// Parses and evaluates the filters with which a consumer group selects messages, by tag or by an
/// SQL condition.
@NullMarked
package io.althing.feature.messaging.state.filter;

import org.jspecify.annotations.NullMarked;
