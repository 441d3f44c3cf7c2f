/// Keeps the members of a cluster equal to a list, without an operator. A process without data
/// waits as a [io.althing.node.healing.Applicant], and the leader's
/// [io.althing.node.healing.MemberListController] admits it.
@NullMarked
package io.althing.node.healing;

import org.jspecify.annotations.NullMarked;
