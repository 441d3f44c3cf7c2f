/// Limits of users and roles, and how much users use of them.
@NullMarked
package io.althing.client.limits;

import org.jspecify.annotations.NullMarked;
