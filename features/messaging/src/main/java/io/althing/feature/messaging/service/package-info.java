/// What protocols share that send or receive messages: access on behalf of callers, requests that
/// wait, and questions to senders.
@NullMarked
package io.althing.feature.messaging.service;

import org.jspecify.annotations.NullMarked;
