/// Reads the services and checks in configuration files of Consul's agents.
@NullMarked
package io.althing.agent.files;

import org.jspecify.annotations.NullMarked;
