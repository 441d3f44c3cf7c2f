/// The matrix that runs each protocol's real client through each way of reaching a member, and
/// holds the results against docs/reference/reachability.md.
@NullMarked
package io.althing.acceptance.reach;

import org.jspecify.annotations.NullMarked;
