/// Tasks and actors, for operators and for the writes of actors. Programs use Ray's API.
@NullMarked
package io.althing.client.tasks;

import org.jspecify.annotations.NullMarked;
