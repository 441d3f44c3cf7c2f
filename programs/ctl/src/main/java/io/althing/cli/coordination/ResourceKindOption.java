package io.althing.cli.coordination;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.HasArguments;
import io.althing.client.admin.ResourceKind;
import java.util.List;

/// The option `--kind`, which says whether a name refers to a lock, a semaphore, an election or a
/// barrier.
final class ResourceKindOption implements HasArguments {
    static final String LABEL = "lock|semaphore|election|barrier";

    /// The values of the option, for shell completion.
    static final List<String> WORDS = List.of(LABEL.split("\\|"));

    private ResourceKind kind = ResourceKind.LOCK;

    @Override
    public void declare(Arguments arguments) {
        arguments
                .option(
                        "--kind",
                        LABEL,
                        "kind of the named resource; a lock by default",
                        ResourceKind.class,
                        value -> kind = value)
                .completionCandidates(WORDS);
    }

    ResourceKind kind() {
        return kind;
    }
}
