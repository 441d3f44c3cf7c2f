/// Resource limits of users and roles, and each user's current usage.
@NullMarked
package io.althing.client.limits;

import org.jspecify.annotations.NullMarked;
