/// Reads and writes JSON with Jackson, with the settings that the server and the programs share.
@NullMarked
package io.althing.format.json;

import org.jspecify.annotations.NullMarked;
