/// The commands for the states of Terraform and of `ctl stack`: history, locks, plans and drift.
@NullMarked
package io.althing.cli.state;

import org.jspecify.annotations.NullMarked;
