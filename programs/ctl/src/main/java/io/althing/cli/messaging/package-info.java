/// Commands for topics and consumer groups.
@NullMarked
package io.althing.cli.messaging;

import org.jspecify.annotations.NullMarked;
