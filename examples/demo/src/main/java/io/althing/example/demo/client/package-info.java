/// The clients of the scenes: the SDK, and the unchanged clients of other systems.
@NullMarked
package io.althing.example.demo.client;

import org.jspecify.annotations.NullMarked;
