/// The interface of a provider, and the code that finds, starts and calls provider plugins.
@NullMarked
package io.althing.stacks.provider;

import org.jspecify.annotations.NullMarked;
