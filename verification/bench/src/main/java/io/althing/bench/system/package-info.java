/// The systems that can be measured.
@NullMarked
package io.althing.bench.system;

import org.jspecify.annotations.NullMarked;
