/// Parses, copies and compares Terraform's state files. The files are streamed, because they can be
/// large.
@NullMarked
package io.althing.feature.stacks.file;

import org.jspecify.annotations.NullMarked;
