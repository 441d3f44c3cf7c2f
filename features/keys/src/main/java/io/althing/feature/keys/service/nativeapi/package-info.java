/// Connects the methods of transactions over keys to a running member.
@NullMarked
package io.althing.feature.keys.service.nativeapi;

import org.jspecify.annotations.NullMarked;
