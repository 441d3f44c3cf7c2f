/// Simulated producers and consumers of messages, and what is checked of the messages that they send and
/// receive.
@NullMarked
package io.althing.feature.messaging.simulation;

import org.jspecify.annotations.NullMarked;
