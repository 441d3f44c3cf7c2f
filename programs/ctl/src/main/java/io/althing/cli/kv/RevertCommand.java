package io.althing.cli.kv;

import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.PastChange;
import io.althing.api.v1.PastVersion;
import io.althing.api.v1.RestoreVersionRequest;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.client.Althing;
import io.althing.client.kv.Bytes;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Writes an earlier value of a key, a znode, a Consul key or a service instance again.
public final class RevertCommand extends ClusterCommand {
    private final Argument<String> key = parameter("KEY");
    private final Argument<Long> revision =
            parameter("REVISION", "the revision that wrote the value, as `log` shows it", Long.class);
    private final Argument<String> kind = option("--kind", "KIND", KeyHistory.KIND_HELP);
    private final Argument<String> instance =
            option("--instance", "NODE/ID", "the instance of a service, if the revision has changed several");

    @Override
    protected void execute(Althing althing) {
        Bytes name = commonOptions.key(key.get());
        Predicate<PastVersion> isMeant = version -> version.getChange().getRevision() == revision.get();
        // Without a version at this revision, the member explains what is wrong.
        String found = KeyHistory.kindsOf(althing, kind.get(), name, isMeant)
                .findFirst()
                .or(() -> KeyHistory.kindsOf(althing, "", name, _ -> true).findFirst())
                .orElseThrow(() -> KeyHistory.notFound(althing, kind.get(), name));
        if (!found.equals("service") && !instance.get().isEmpty()) {
            throw CommandFailure.misused("--instance is only for services, and this is a " + found);
        }
        String meant = found.equals("service") && instance.get().isEmpty()
                ? onlyInstance(versions(althing, found, name).filter(isMeant))
                : instance.get();
        PastVersion newest = versions(althing, found, name)
                .filter(version -> version.getChange().getInstance().equals(meant))
                .findFirst()
                .orElseThrow(() -> CommandFailure.failed(
                        "the cluster has no history of this name; `althing ctl changes` shows what has changed"));
        refuseDeletion(versions(althing, found, name)
                .filter(version -> version.getChange().getInstance().equals(meant)));
        var request = RestoreVersionRequest.newBuilder()
                .setKind(found)
                .setName(newest.getChange().getName())
                .setInstance(meant)
                .setRevision(revision.get())
                .setCurrentRevision(newest.getCurrentRevision());
        althing.call(ChangesGrpc.getRestoreMethod(), request.build()).await();
        commonOptions.print("restored the value of revision " + revision, "restoredRevision", revision.get());
    }

    /// Names the right revision if the user has chosen the deletion that is to be undone.
    private void refuseDeletion(Stream<PastVersion> newestFirst) {
        var rest = newestFirst
                .map(PastVersion::getChange)
                .filter(change -> change.getRevision() <= revision.get())
                .iterator();
        if (rest.hasNext()
                && rest.next() instanceof PastChange chosen
                && chosen.getRevision() == revision.get()
                && chosen.getAction().equals("deleted")) {
            throw CommandFailure.failed("revision " + revision + " is a deletion, which has no value: "
                    + (rest.hasNext()
                            ? "to undo it, revert to revision " + rest.next().getRevision()
                            : "the history no longer has the value before it"));
        }
    }

    private static Stream<PastVersion> versions(Althing althing, String ofKind, Bytes name) {
        return KeyHistory.pages(althing, ofKind, name).flatMap(page -> page.getVersionsList().stream());
    }

    private String onlyInstance(Stream<PastVersion> ofRevision) {
        List<String> instances =
                ofRevision.map(version -> version.getChange().getInstance()).toList();
        if (instances.size() != 1) {
            throw CommandFailure.misused("revision " + revision + " has changed " + instances.size()
                    + " instances of this service: choose a revision that `log` shows,"
                    + " and one instance with --instance");
        }
        return instances.getFirst();
    }
}
