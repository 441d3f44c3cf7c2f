package io.althing.stacks.cluster;

import static java.util.Objects.requireNonNull;

import io.althing.client.Althing;
import io.althing.client.stack.HeldStackLock;
import io.althing.client.stack.RemoteStack;
import io.althing.client.stack.RunReporter;
import io.althing.client.stack.StackRun;
import io.althing.stacks.state.ApplyListener;
import io.althing.stacks.state.StackBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Stores a stack in an Althing cluster. It uses the same state and lock as Terraform's `http`
/// backend for that cluster, and reports each apply to the console. The methods throw the SDK's
/// exceptions.
public final class ClusterBackend implements StackBackend {
    private final Althing client;
    private final RemoteStack stack;
    private final Duration lockWait;

    /// Creates the backend of one stack.
    ///
    /// @param lockWait how long to wait for the lock while another client holds it
    public ClusterBackend(Althing client, String name, Duration lockWait) {
        this.client = client;
        this.stack = client.stack(name);
        this.lockWait = lockWait;
    }

    @Override
    public Contents read() {
        // Read the journal first. Without the lock, an apply may finish between the two reads; journal entries that
        // are older than the state are then ignored.
        List<byte[]> journal = stack.journal();
        byte[] state = stack.read().orElse(new byte[0]);
        return new Contents() {
            @Override
            public byte[] state() {
                return state;
            }

            @Override
            public List<byte[]> journal() {
                return journal;
            }
        };
    }

    @Override
    public Optional<byte[]> readOther(String name) {
        return client.stack(name).read();
    }

    @Override
    public Writer lock(String operation) {
        return new Held(stack.lock(operation, lockWait), operation);
    }

    private static final class Held implements Writer, ApplyListener {
        private final HeldStackLock lock;
        private final String operation;
        private volatile @Nullable RunReporter run;

        Held(HeldStackLock lock, String operation) {
            this.lock = lock;
            this.operation = operation;
        }

        @Override
        public void append(byte[] entry) {
            lock.append(List.of(entry));
        }

        @Override
        public void write(byte[] state, boolean clearsJournal) {
            lock.write(state, clearsJournal);
        }

        @Override
        public ApplyListener listener() {
            return this;
        }

        @Override
        public void started(String planDigest, String planText, Map<Step, List<Step>> steps) {
            List<RunReporter.Step> all = new ArrayList<>();
            steps.forEach((step, before) -> all.add(new RunReporter.Step(
                    step.id(),
                    step.address().toString(),
                    step.action(),
                    before.stream().map(Step::id).toList())));
            run = lock.startRun(operation, planDigest, planText, all);
        }

        @Override
        public void changed(Step step, Status status, String detail) {
            requireNonNull(run).update(step.id(), StackRun.StepStatus.valueOf(status.name()), detail);
        }

        @Override
        public void finished(boolean succeeded, String summary) {
            requireNonNull(run).finish(succeeded, summary);
        }

        @Override
        public void close() {
            lock.close();
        }
    }
}
