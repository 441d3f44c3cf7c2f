package io.althing.acceptance.reach.client;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;

/// Uses kubectl, which accepts one address.
public final class KubernetesUse implements ClientUse {
    @Override
    public void run(Target target, String value) throws Exception {
        String name = target.name() + "-" + value;
        kubectl(target, "delete", "configmap", name, "--ignore-not-found");
        kubectl(target, "create", "configmap", name, "--from-literal=value=" + value);
        Target.expect(value, () -> kubectl(target, "get", "configmap", name, "--output=jsonpath={.data.value}"));
    }

    private static String kubectl(Target target, String... arguments) throws IOException {
        String server = target.urls(6443, "/kubernetes").getFirst().replace("http:", "https:");
        return ChildProgram.of(ForeignPrograms.find("kubectl"), arguments)
                .arguments("--server=" + server, "--token=none", "--request-timeout=10s")
                .arguments(
                        target.authority() instanceof Path authority
                                ? "--certificate-authority=" + authority
                                : "--insecure-skip-tls-verify")
                .separateErrors()
                .withoutEnvironment(name -> name.equals("KUBECONFIG"))
                .environment("HOME", target.folder().toString())
                .run()
                .orThrow();
    }
}
