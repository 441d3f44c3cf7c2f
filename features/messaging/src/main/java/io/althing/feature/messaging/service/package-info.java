/// The code that all messaging protocols share: reads and writes on behalf of callers, requests
/// that wait for messages, and the checks of undecided transactional messages.
@NullMarked
package io.althing.feature.messaging.service;

import org.jspecify.annotations.NullMarked;
