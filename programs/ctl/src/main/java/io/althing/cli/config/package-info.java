/// The `config` commands, which manage the configuration of applications: releases, canaries,
/// drafts and history, and the export to and import from a folder for Git.
@NullMarked
package io.althing.cli.config;

import org.jspecify.annotations.NullMarked;
