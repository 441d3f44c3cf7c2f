/// The settings of protocols and features. A module declares each setting as a `ProtocolSetting`.
/// The server reads the values from flags, the environment or the configuration file.
@NullMarked
package io.althing.platform.settings;

import org.jspecify.annotations.NullMarked;
