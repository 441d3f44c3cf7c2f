/// What a provider does, and how the program of one is found, started and called.
@NullMarked
package io.althing.stacks.provider;

import org.jspecify.annotations.NullMarked;
