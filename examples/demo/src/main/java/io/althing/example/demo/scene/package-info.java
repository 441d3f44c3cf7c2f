/// The shop's activities and their checks, independent of the client library that they use.
@NullMarked
package io.althing.example.demo.scene;

import org.jspecify.annotations.NullMarked;
