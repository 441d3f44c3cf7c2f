/// The faults that a chaos run can inject, and the plans that schedule them.
@NullMarked
package io.althing.chaos.fault;

import org.jspecify.annotations.NullMarked;
