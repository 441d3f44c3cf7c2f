/// The commands that show the health, activity and capacity of a cluster, such as `doctor`, `top`,
/// `slow` and `check`.
///
/// `doctor` first collects a [MemberReport] from each member. [ClusterDiagnosis] then turns the
/// reports into a list of [Finding]s without any I/O, so the server can run the same checks for the
/// console.
@NullMarked
package io.althing.cli.diagnostics;

import org.jspecify.annotations.NullMarked;
