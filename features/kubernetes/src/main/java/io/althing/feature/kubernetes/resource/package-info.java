/// The rules that each served kind supplies, and the checks that apply to all writes.
@NullMarked
package io.althing.feature.kubernetes.resource;

import org.jspecify.annotations.NullMarked;
