/// `ctl stack`: plans and applies Terraform configurations.
@NullMarked
package io.althing.cli.stack;

import org.jspecify.annotations.NullMarked;
