package io.althing.cli.kv;

import io.althing.api.v1.ChangesGrpc;
import io.althing.api.v1.PastVersion;
import io.althing.api.v1.RestoreVersionRequest;
import io.althing.cli.command.Argument;
import io.althing.cli.command.ClusterCommand;
import io.althing.cli.command.CommandFailure;
import io.althing.client.Althing;

/// Writes an earlier value of a key, a znode, a Consul key or a service instance again.
public final class RevertCommand extends ClusterCommand {
    private final Argument<String> key = parameter("KEY");
    private final Argument<Long> revision =
            parameter("REVISION", "the revision that wrote the value, as `log` shows it", Long.class);
    private final Argument<String> kind = option("--kind", "KIND", KeyHistory.KIND_HELP, "key");
    private final Argument<String> instance = option("--instance", "NODE/ID", "the instance, if the kind is service");

    @Override
    protected void execute(Althing althing) {
        if (kind.get().equals("service") == instance.get().isEmpty()) {
            throw CommandFailure.misused("use --kind service and --instance together");
        }
        PastVersion newest = KeyHistory.pages(althing, kind.get(), commonOptions.key(key.get()))
                .flatMap(page -> page.getVersionsList().stream())
                .filter(version -> version.getChange().getInstance().equals(instance.get()))
                .findFirst()
                .orElseThrow(() -> CommandFailure.failed(
                        "the cluster has no history of this name; `althing ctl changes` shows what has changed"));
        var request = RestoreVersionRequest.newBuilder()
                .setKind(kind.get())
                .setName(newest.getChange().getName())
                .setInstance(instance.get())
                .setRevision(revision.get())
                .setCurrentRevision(newest.getCurrentRevision());
        althing.call(ChangesGrpc.getRestoreMethod(), request.build()).await();
        commonOptions.print("restored the value of revision " + revision, "restoredRevision", revision.get());
    }
}
