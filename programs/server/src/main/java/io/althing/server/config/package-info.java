/// The settings of a member: flags, environment and file, read and checked.
@NullMarked
package io.althing.server.config;

import org.jspecify.annotations.NullMarked;
