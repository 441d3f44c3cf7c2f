/// The native API of transactions over keys.
@NullMarked
package io.althing.feature.keys.service;

import org.jspecify.annotations.NullMarked;
