/// The server program. It parses the configuration, assembles a member with its features and
/// protocols, and opens the ports for clients.
///
/// `Main` runs the commands of the program. For `serve`, [AlthingServer] starts a member in these
/// steps:
///
/// 1. `Prerequisites` checks the certificates, the listen addresses and the backup location.
/// 2. The package `bootstrap` determines the cluster id and the member id, and creates the threads,
///    the disk access and the peer network.
/// 3. The member opens its data directory, and the features and protocols start.
/// 4. The package `listener` opens the client ports.
///
/// Two rules hold for every start. The configuration and the prerequisites are checked before the
/// data directory is touched, and their errors are reported together. The protocols' own ports
/// serve clients only after the member has caught up with the cluster, because its users and
/// permissions may be out of date until then.
///
/// The other packages are `config` (flags, environment variables and the configuration file), `tls`
/// (certificates), `limit` (limits for clients), `telemetry` and `traffic` (logs, metrics and
/// request statistics), `console` (the server side of the web console) and `ctl` (the commands that
/// work on files).
@NullMarked
package io.althing.server;

import org.jspecify.annotations.NullMarked;
