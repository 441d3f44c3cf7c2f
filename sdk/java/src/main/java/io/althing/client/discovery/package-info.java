/// The service registry: programs register their instances and find those of others.
@NullMarked
package io.althing.client.discovery;

import org.jspecify.annotations.NullMarked;
