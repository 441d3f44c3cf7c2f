/// Gives services and protocols access to the state of a feature: writes, reads and subscriptions.
/// Start at `StateAccess`. Each read and each subscription names the `ReadPermission` that its
/// caller needs, and a subscription ends when the caller loses that permission. The exception is
/// `StateAccess.readNow`, which checks no permission.
@NullMarked
package io.althing.platform.read;

import org.jspecify.annotations.NullMarked;
