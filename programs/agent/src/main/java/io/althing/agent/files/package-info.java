/// Parses the service and check definitions in the configuration files of a Consul agent.
@NullMarked
package io.althing.agent.files;

import org.jspecify.annotations.NullMarked;
