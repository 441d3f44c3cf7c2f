/// Checks the views of who uses what against a known activity of each protocol's real client.
@NullMarked
package io.althing.acceptance.usage;

import org.jspecify.annotations.NullMarked;
