/// Calls to participants over HTTP.
@NullMarked
package io.althing.feature.transactions.service.http;

import org.jspecify.annotations.NullMarked;
