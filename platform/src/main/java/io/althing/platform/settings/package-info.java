/// Settings of protocol modules: declared by the module, read by the server from flags, environment
/// or file.
@NullMarked
package io.althing.platform.settings;

import org.jspecify.annotations.NullMarked;
