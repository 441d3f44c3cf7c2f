/// The stored bytes of each user, and their limit.
@NullMarked
package io.althing.store.account;

import org.jspecify.annotations.NullMarked;
