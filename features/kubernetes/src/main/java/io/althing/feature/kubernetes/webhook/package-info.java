/// Calls admission and conversion webhooks, and enforces ValidatingAdmissionPolicies.
@NullMarked
package io.althing.feature.kubernetes.webhook;

import org.jspecify.annotations.NullMarked;
