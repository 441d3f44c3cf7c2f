/// The parts that all of Apollo's HTTP APIs share: requests, responses, errors and routing.
@NullMarked
package io.althing.protocol.apollo.http;

import org.jspecify.annotations.NullMarked;
