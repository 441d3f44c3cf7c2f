/// JSON for the arguments of transactions and for messages, with the library of the application.
@NullMarked
package io.althing.spring.json;

import org.jspecify.annotations.NullMarked;
