package io.althing.compatibility.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The operator's certificates serve Kubernetes' port, too.
@Tag("extended")
class KubernetesCertificateTest {
    @Test
    void aClientCertificateIsALogin(@TempDir Path folder) throws IOException {
        Stream.of("kubectl", "openssl").forEach(ForeignPrograms::find);
        ChildProgram.of("../../ops/make-certificates", folder.toString(), "localhost")
                .run()
                .orThrow();
        String files = folder.resolve("member") + "/";
        String tls = " --cacert %1$sca.crt --cert %1$stls.crt --key %1$stls.key".formatted(files);
        try (var cluster = new KubernetesCluster(
                1,
                "--cert-file=" + files + "tls.crt",
                "--key-file=" + files + "tls.key",
                "--trusted-ca-file=" + files + "ca.crt",
                "--client-cert-auth")) {
            for (String user : List.of("root", "althing-member")) {
                cluster.ctl("user add " + user + " --no-password" + tls).ok();
                cluster.ctl("user grant-role " + user + " root" + tls).ok();
            }
            cluster.ctl("auth enable" + tls).ok();
            var kubectl = new Kubectl(
                    cluster.save(cluster.ctl("kubeconfig" + tls).ok().replaceFirst("token: .*", "token: ''")));

            assertThat(kubectl.ok("auth whoami"))
                    .containsPattern("Username +althing-member")
                    .contains("system:masters");
        }
    }
}
