/// Builds the views of who uses what from the records of all members: the load, the use of a name,
/// the map of the applications, and the space by prefix. [ViewFilter] decides what a caller sees.
@NullMarked
package io.althing.platform.activity.view;

import org.jspecify.annotations.NullMarked;
