/// `spring.config.import=althing:`, and changes of the imported values while the application runs.
@NullMarked
package io.althing.spring.config;

import org.jspecify.annotations.NullMarked;
