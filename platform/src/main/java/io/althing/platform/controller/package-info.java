/// Background work: controllers, and what runs them in a member and in the simulator.
@NullMarked
package io.althing.platform.controller;

import org.jspecify.annotations.NullMarked;
