/// Runs what clients send as a program, such as a regular expression, within a number of steps.
@NullMarked
package io.althing.platform.program;

import org.jspecify.annotations.NullMarked;
