/// Sends the requests of benchmarks and chaos runs.
@NullMarked
package io.althing.testkit.load;

import org.jspecify.annotations.NullMarked;
