/// Simulates producers and consumers, and checks the delivery guarantees for the messages that they
/// send and receive.
@NullMarked
package io.althing.feature.messaging.simulation;

import org.jspecify.annotations.NullMarked;
