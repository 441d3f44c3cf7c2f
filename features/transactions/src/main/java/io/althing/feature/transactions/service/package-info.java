/// What protocols share that begin transactions or connect participants: the coordinator's calls,
/// and access to the transaction log on behalf of callers.
@NullMarked
package io.althing.feature.transactions.service;

import org.jspecify.annotations.NullMarked;
