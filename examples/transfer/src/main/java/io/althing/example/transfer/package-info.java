/// An example that runs transactions across three real databases, while processes are killed and
/// calls are lost. Run it with `./althing example transfer` or `./althing example order`.
@NullMarked
package io.althing.example.transfer;

import org.jspecify.annotations.NullMarked;
