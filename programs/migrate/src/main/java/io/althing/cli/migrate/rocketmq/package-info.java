/// `migrate from rocketmq`: reads brokers, or their files, and copies what is not yet consumed.
@NullMarked
package io.althing.cli.migrate.rocketmq;

import org.jspecify.annotations.NullMarked;
