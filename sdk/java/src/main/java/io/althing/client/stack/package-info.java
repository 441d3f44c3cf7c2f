/// States in Terraform's format, with their locks, history, runs, plans and drift.
@NullMarked
package io.althing.client.stack;

import org.jspecify.annotations.NullMarked;
