/// The server's side of the model of addresses. It collects the open ports, exchanges them with the
/// other members, and warns about ports that are not protected. `io.althing.platform.address`
/// chooses the address for each client.
@NullMarked
package io.althing.server.address;

import org.jspecify.annotations.NullMarked;
