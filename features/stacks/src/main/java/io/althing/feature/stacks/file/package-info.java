/// What a member reads in Terraform's state files. It streams them, because they can be large.
@NullMarked
package io.althing.feature.stacks.file;

import org.jspecify.annotations.NullMarked;
