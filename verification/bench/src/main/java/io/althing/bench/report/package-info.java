/// The reports that compare systems or builds in tables.
@NullMarked
package io.althing.bench.report;

import org.jspecify.annotations.NullMarked;
