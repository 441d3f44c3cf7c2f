/// The built-in admission checks: Pod Security, LimitRanges, signers, and rules that no member enforces.
@NullMarked
package io.althing.feature.kubernetes.admission;

import org.jspecify.annotations.NullMarked;
