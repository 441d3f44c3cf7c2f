/// The program that runs the real clients where an application would run. The clients that the
/// tests' class path lacks are in the resource folder `reach/downloaded`.
@NullMarked
package io.althing.acceptance.reach.client;

import org.jspecify.annotations.NullMarked;
