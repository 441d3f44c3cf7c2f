/// The agent that checks a stack for drift, and removes it by policy or after approval.
@NullMarked
package io.althing.agent.drift;

import org.jspecify.annotations.NullMarked;
