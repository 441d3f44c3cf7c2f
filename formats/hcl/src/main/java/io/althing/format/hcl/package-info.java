/// Parses and evaluates HCL, the language of Terraform's files.
///
/// The package `syntax` parses text into a tree. `eval` evaluates the tree's expressions, with the
/// functions of `function`, to the immutable values of `value`. `legacy` is a separate parser for
/// HCL 1.
///
/// The parser and the evaluator continue after an error, and collect errors in `Diagnostics` with
/// their file, line and column. The parser stops after 50 errors in a file, and `Diagnostics` keeps
/// the first 200 errors.
///
/// A value can be unknown until apply, and can be marked as sensitive. Both properties carry over
/// to the values that are computed from it.
@NullMarked
package io.althing.format.hcl;

import org.jspecify.annotations.NullMarked;
