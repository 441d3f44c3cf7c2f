/// The native API for topics, messages and consumer groups.
@NullMarked
package io.althing.feature.messaging.service.nativeapi;

import org.jspecify.annotations.NullMarked;
