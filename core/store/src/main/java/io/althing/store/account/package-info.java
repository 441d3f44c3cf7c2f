/// Tracks how many bytes each user stores, and enforces each user's limit on them.
@NullMarked
package io.althing.store.account;

import org.jspecify.annotations.NullMarked;
