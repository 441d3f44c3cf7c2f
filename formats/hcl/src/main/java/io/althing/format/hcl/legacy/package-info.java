/// Parses HCL 1, the older language in which Consul's policies and configuration files are written.
@NullMarked
package io.althing.format.hcl.legacy;

import org.jspecify.annotations.NullMarked;
