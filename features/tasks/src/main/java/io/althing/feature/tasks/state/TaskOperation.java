package io.althing.feature.tasks.state;

import static io.althing.feature.tasks.state.TaskLimits.require;
import static io.althing.store.cluster.FeatureLevel.STACKS_AND_TASKS;

import io.althing.feature.tasks.state.TaskTables.ActorSpec;
import io.althing.feature.tasks.state.TaskTables.GroupSpec;
import io.althing.feature.tasks.state.TaskTables.Offer;
import io.althing.feature.tasks.state.TaskTables.Program;
import io.althing.platform.encoding.Since;
import io.althing.platform.encoding.Validated;
import io.althing.store.data.Bytes;

/// What changes the control state. Each operation can be repeated; `tasks.proto` describes most.
public sealed interface TaskOperation {
    /// @param secret is used if there is no other session
    @Since(STACKS_AND_TASKS)
    record Open(long session, long ttlMillis, String secret) implements TaskOperation, Validated {
        @Override
        public void validate() {
            require(ttlMillis > 0 && ttlMillis <= TaskLimits.TTL_MILLIS_MAX, "ttl_millis must be from 1 to 3,600,000");
            TaskLimits.checkId(secret);
        }

        @Override
        public String toString() {
            return "Open[session=" + session + ", ttlMillis=" + ttlMillis + "]";
        }
    }

    @Since(STACKS_AND_TASKS)
    record Close(long session) implements TaskOperation {}

    @Since(STACKS_AND_TASKS)
    record RegisterNode(long session, String id, Offer offer) implements TaskOperation, Validated {
        @Override
        public void validate() {
            TaskLimits.checkId(id);
        }
    }

    @Since(STACKS_AND_TASKS)
    record StartJob(long session, Program program) implements TaskOperation {}

    @Since(STACKS_AND_TASKS)
    record CreateActor(String id, ActorSpec spec, Bytes creation) implements TaskOperation, Validated {
        @Override
        public void validate() {
            TaskLimits.checkId(id);
            require(
                    creation.length() <= TaskLimits.CREATION_BYTES_MAX,
                    "the arguments of the constructor have more than 64 KiB: pass a reference from Ray.put");
        }
    }

    @Since(STACKS_AND_TASKS)
    record StartActor(String actor, long incarnation, String address) implements TaskOperation, Validated {
        @Override
        public void validate() {
            TaskLimits.checkNames(address);
        }
    }

    @Since(STACKS_AND_TASKS)
    record StopActor(String actor, long incarnation, boolean restart, String reason)
            implements TaskOperation, Validated {
        @Override
        public void validate() {
            require(incarnation != 0 || !restart, "a restart needs the incarnation whose worker has ended");
            require(reason.length() <= TaskLimits.REASON_CHARS_MAX, "a reason has at most 1,000 characters");
        }
    }

    @Since(STACKS_AND_TASKS)
    record CreateGroup(String id, GroupSpec spec) implements TaskOperation, Validated {
        @Override
        public void validate() {
            TaskLimits.checkId(id);
        }
    }

    @Since(STACKS_AND_TASKS)
    record RemoveGroup(String group) implements TaskOperation {}

    /// Changes nothing, and is refused unless the incarnation is the actor's current one. It fences the
    /// other commands of a batch.
    @Since(STACKS_AND_TASKS)
    record CheckIncarnation(String actor, long incarnation) implements TaskOperation {}

    /// Makes a [PlacementPass].
    @Since(STACKS_AND_TASKS)
    record Place() implements TaskOperation {}
}
