/// Commands for operators: users and roles, members, alarms, the audit log, and maintenance.
@NullMarked
package io.althing.cli.admin;

import org.jspecify.annotations.NullMarked;
