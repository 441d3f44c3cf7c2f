/// Serialises and deserialises arguments, results and references to functions. Only classes on an
/// allow-list are loaded.
@NullMarked
package io.althing.tasks.serial;

import org.jspecify.annotations.NullMarked;
