/// Events of keys from a given revision on, independent of single members.
@NullMarked
package io.althing.client.watch;

import org.jspecify.annotations.NullMarked;
