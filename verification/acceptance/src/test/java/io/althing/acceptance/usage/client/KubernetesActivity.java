package io.althing.acceptance.usage.client;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;

/// Uses kubectl.
public final class KubernetesActivity implements KnownActivity {
    private Callable<?> useAgain = () -> false;

    @Override
    public void play(Player player) throws Exception {
        String objects = """
                {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "data"}}
                {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "followed"}}
                {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": {"name": "lock"},
                 "spec": {"holderIdentity": "first", "leaseDurationSeconds": 600, "renewTime": "%s"}}
                """.formatted(
                        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace("Z", ".000000Z"));
        kubectl(player, "create", "--validate=false", "--filename=-")
                .input(objects)
                .run()
                .orThrow();
        kubectl(player, "patch", "configmap", "data", "--patch={\"data\": {\"key\": \"v\"}}")
                .run()
                .orThrow();
        kubectl(player, "get", "configmap", "followed", "--watch").start();
        useAgain = () -> kubectl(player, "get", "configmap", "data").run().orThrow();
        Player.expectRefusal(() -> kubectl(player, "get", "configmap", "secret", "--namespace=bank")
                .run()
                .orThrow());
    }

    @Override
    public void causeLoad() throws Exception {
        useAgain.call();
    }

    private static ChildProgram kubectl(Player player, String... arguments) {
        return ChildProgram.of(ForeignPrograms.find("kubectl"), "--namespace=shop", "--insecure-skip-tls-verify")
                .arguments("--server=https://" + player.address("kubernetes"), "--token=" + player.token())
                .arguments(arguments)
                .withoutEnvironment(name -> name.equals("KUBECONFIG"))
                .environment("HOME", player.folder().toString());
    }
}
