/// Calls of admission and conversion webhooks.
@NullMarked
package io.althing.feature.kubernetes.webhook;

import org.jspecify.annotations.NullMarked;
