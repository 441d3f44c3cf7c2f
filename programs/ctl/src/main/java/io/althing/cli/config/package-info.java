/// The commands `config`: releases, canaries and history of configuration, files for Git.
@NullMarked
package io.althing.cli.config;

import org.jspecify.annotations.NullMarked;
