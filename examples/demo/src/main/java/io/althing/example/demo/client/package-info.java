/// Implements the scenes' calls with Althing's SDK and with the unmodified client libraries of
/// other systems.
@NullMarked
package io.althing.example.demo.client;

import org.jspecify.annotations.NullMarked;
