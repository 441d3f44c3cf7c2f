/// The program that plays a known activity through the real clients. The clients that the
/// tests' class path lacks are in the resource folder `usage/downloaded`.
@NullMarked
package io.althing.acceptance.usage.client;

import org.jspecify.annotations.NullMarked;
