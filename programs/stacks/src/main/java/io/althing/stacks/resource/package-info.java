/// The life of one object: how it is read, planned, applied and stored through its provider.
@NullMarked
package io.althing.stacks.resource;

import org.jspecify.annotations.NullMarked;
