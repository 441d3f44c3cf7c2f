/// Starts containers and stores their logs. It contains the interface for container runtimes, and
/// the implementation that runs containers as plain processes.
@NullMarked
package io.althing.agent.node.runtime;

import org.jspecify.annotations.NullMarked;
