/// The drift agent, `althing agent --stack`. Drift is a difference between the real resources and
/// the files of a stack. The agent plans the stack periodically and reports the drift. Depending on
/// its policy, it also applies the plan, at once or after an approval.
@NullMarked
package io.althing.agent.drift;

import org.jspecify.annotations.NullMarked;
