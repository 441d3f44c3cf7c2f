/// Configuration that changes while the program runs.
@NullMarked
package io.althing.client.config;

import org.jspecify.annotations.NullMarked;
