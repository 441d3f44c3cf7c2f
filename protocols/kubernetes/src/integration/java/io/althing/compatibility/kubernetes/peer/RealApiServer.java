package io.althing.compatibility.kubernetes.peer;

import io.althing.testkit.FreePorts;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.FileTrees;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.Polling;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/// A kube-apiserver on etcd, with which tests compare our responses. All tests of a JVM share it,
/// and are skipped if the programs are not installed. No controllers run, and pods need no service
/// account.
public final class RealApiServer {
    private static final Duration START = Duration.ofMinutes(3);
    private static @Nullable JsonApi shared;

    private final Path folder = Files.createTempDirectory("kube-apiserver");
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    private RealApiServer() throws IOException {}

    /// Returns an administrator's client.
    public static synchronized JsonApi shared() throws IOException, GeneralSecurityException {
        if (shared == null) {
            Stream.of("etcd", "kube-apiserver").forEach(ForeignPrograms::find);
            var server = new RealApiServer();
            Runtime.getRuntime().addShutdownHook(new Thread(server::stop));
            shared = server.start();
        }
        return shared;
    }

    private JsonApi start() throws IOException, GeneralSecurityException {
        List<Integer> ports = FreePorts.take(3);
        String etcd = "http://127.0.0.1:" + ports.get(0);
        String token = UUID.randomUUID().toString();
        Files.writeString(folder.resolve("tokens"), token + ",admin,admin,system:masters\n");
        String key = Base64.getMimeEncoder()
                .encodeToString(KeyPairGenerator.getInstance("EC")
                        .generateKeyPair()
                        .getPrivate()
                        .getEncoded());
        Files.writeString(
                folder.resolve("key"), "-----BEGIN %s-----\n%s\n-----END %1$s-----\n".formatted("PRIVATE KEY", key));
        run(
                "etcd",
                "--data-dir=etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(1));
        run(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--cert-dir=.",
                "--bind-address=127.0.0.1",
                "--secure-port=" + ports.get(2),
                "--advertise-address=192.0.2.1",
                "--endpoint-reconciler-type=none",
                "--service-account-key-file=apiserver.key",
                "--service-account-signing-key-file=key",
                "--service-account-issuer=https://localhost",
                "--token-auth-file=tokens",
                "--service-cluster-ip-range=10.96.0.0/16",
                "--allow-privileged=true",
                "--watch-cache=false",
                "--enable-priority-and-fairness=false",
                "--disable-admission-plugins=ServiceAccount");
        // The key is written after the certificate.
        await(() -> Files.exists(folder.resolve("apiserver.key")));
        var api = new JsonApi(
                HttpClient.newBuilder()
                        .sslContext(trustingTheServer())
                        .version(HttpClient.Version.HTTP_1_1)
                        .build(),
                "https://127.0.0.1:" + ports.get(2),
                token);
        await(() -> {
            try {
                return api.download("/readyz", "*/*").statusCode() == 200
                        && api.get("/api/v1/namespaces/default").code() == 200;
            } catch (UncheckedIOException e) {
                return false;
            }
        });
        return api;
    }

    private void await(Supplier<Boolean> condition) throws IOException {
        Supplier<Boolean> runs = () -> processes.stream().allMatch(Process::isAlive);
        if (!Polling.isTrueWithin(START, Duration.ofMillis(100), () -> !runs.get() || condition.get()) || !runs.get()) {
            throw new AssertionError("kube-apiserver did not start:\n" + Files.readString(folder.resolve("log")));
        }
    }

    private void run(String program, String... arguments) throws IOException {
        processes.add(ChildProgram.of(ForeignPrograms.find(program), arguments)
                .in(folder)
                .logTo(folder.resolve("log"))
                .start()
                .process());
    }

    private SSLContext trustingTheServer() throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        try (InputStream pem = Files.newInputStream(folder.resolve("apiserver.crt"))) {
            for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
                trusted.setCertificateEntry("certificate " + trusted.size(), each);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, factory.getTrustManagers(), null);
        return context;
    }

    private void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        try {
            FileTrees.delete(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
