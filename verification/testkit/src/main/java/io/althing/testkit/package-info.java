/// Starts real Althing clusters for tests, both for Althing's own tests and for those of its users.
/// Begin with [io.althing.testkit.AlthingTest] or [io.althing.testkit.TestCluster].
@NullMarked
package io.althing.testkit;

import org.jspecify.annotations.NullMarked;
