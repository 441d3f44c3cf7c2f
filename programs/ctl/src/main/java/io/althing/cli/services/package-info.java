/// The service registry on the command line.
@NullMarked
package io.althing.cli.services;

import org.jspecify.annotations.NullMarked;
