/// Methods that receive messages.
@NullMarked
package io.althing.spring.messaging;

import org.jspecify.annotations.NullMarked;
