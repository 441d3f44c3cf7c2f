/// Chooses the addresses that members give to their clients. Every protocol that names a member
/// asks `Addresses`. docs/operate/addresses.md describes the rules for operators.
@NullMarked
package io.althing.platform.address;

import org.jspecify.annotations.NullMarked;
