/// The extension points of the write path: `Resource` supplies the rules of one kind, and
/// `Admission` checks the writes of all kinds.
@NullMarked
package io.althing.feature.kubernetes.resource;

import org.jspecify.annotations.NullMarked;
