/// What a feature gives to a member: state machines, settings, native services and metrics.
@NullMarked
package io.althing.platform.feature;

import org.jspecify.annotations.NullMarked;
