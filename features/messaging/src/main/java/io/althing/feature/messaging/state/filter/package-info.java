/// Which messages a consumer group wants.
@NullMarked
package io.althing.feature.messaging.state.filter;

import org.jspecify.annotations.NullMarked;
