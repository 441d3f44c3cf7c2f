/// `./althing test`: selects modules and test classes, runs Maven, and reports the slowest ones. It
/// runs from its sources before anything is built, so it uses only the JDK.
@NullMarked
package io.althing.build;

import org.jspecify.annotations.NullMarked;
