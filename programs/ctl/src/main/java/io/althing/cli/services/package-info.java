/// The commands for the service registry, its agents and other data centres.
@NullMarked
package io.althing.cli.services;

import org.jspecify.annotations.NullMarked;
