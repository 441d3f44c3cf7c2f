package io.althing.cli.coordination;

import io.althing.cli.command.Arguments;
import io.althing.cli.command.HasArguments;
import io.althing.client.Althing;
import io.althing.client.admin.HeldResource;
import io.althing.client.admin.ResourceKind;
import io.althing.client.error.AccessDeniedException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The option `--kind`, which says whether a name refers to a native lock, semaphore, election or
/// barrier, or to the lock of another protocol.
final class ResourceKindOption implements HasArguments {
    /// The values of the option, for its help and for shell completion.
    static final List<String> WORDS = List.of(
            "lock semaphore election barrier etcd zookeeper consul redis seata terraform kubernetes".split(" ", -1));

    private String kind = "";

    @Override
    public void declare(Arguments arguments) {
        arguments
                .option(
                        "--kind",
                        "KIND",
                        String.join(", ", WORDS) + "; by default, whichever has the name",
                        String.class,
                        value -> kind = value)
                .completionCandidates(WORDS);
    }

    /// Returns the value of the option; empty if it was not given.
    String word() {
        return kind;
    }

    /// Returns the native kind that is meant, which is a lock by default.
    Optional<ResourceKind> nativeKind() {
        return nativeKindOf(kind.isEmpty() ? "lock" : kind);
    }

    /// Returns the native resource that is meant, unless the option names the kind of another
    /// protocol. Without the option, a user who may not read the native name may mean another kind.
    Optional<HeldResource> nativeResource(Althing althing, String name) {
        try {
            return nativeKind()
                    .map(meant ->
                            althing.coordinationAdmin().resource(meant, name).await());
        } catch (AccessDeniedException e) {
            if (!kind.isEmpty() || AllLocks.named(althing, "", name).isEmpty()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    static Optional<ResourceKind> nativeKindOf(String word) {
        return Stream.of(ResourceKind.values())
                .filter(each -> each.name().equalsIgnoreCase(word))
                .findFirst();
    }
}
