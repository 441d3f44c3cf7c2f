/// The parts that reads and writes share: access to the store, the list of served resources, and
/// the encoding of stored objects.
@NullMarked
package io.althing.feature.kubernetes.service.storage;

import org.jspecify.annotations.NullMarked;
