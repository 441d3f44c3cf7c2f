/// Reads, plans, applies and stores a single object through its provider.
@NullMarked
package io.althing.stacks.resource;

import org.jspecify.annotations.NullMarked;
