/// Leader election: methods that run only in the leader, and events when the leadership changes.
@NullMarked
package io.althing.spring.leader;

import org.jspecify.annotations.NullMarked;
