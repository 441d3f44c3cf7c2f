package io.althing.agent.node.proxy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.agent.node.api.RepeatedFailure;
import io.althing.agent.node.runtime.NetworkRules;
import io.althing.agent.node.runtime.PodNetwork;
import io.althing.feature.kubernetes.object.PodHeaders;
import io.althing.feature.kubernetes.rbac.Authorization;
import io.althing.store.data.Limit;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/// Gives the pods of a node one address for the API, which keeps working when a member fails. The
/// tunnel has its own certificate, because that of a member need not name this address. It adds no
/// credentials: each request carries the pod's own token. But it tells the member which pod has opened
/// the connection, so that the pod gains nothing by omitting or forging its token.
public final class ApiTunnel implements AutoCloseable {
    @Limit(
            of = "connections of one node's pods to Kubernetes' API",
            per = Limit.Per.CLUSTER,
            beyond = "the connection is closed",
            unshared = "teams share the machines of nodes and agents")
    private static final int CONNECTIONS_MAX = 512;

    /// The port that clients use for the name `kubernetes.default.svc`.
    public static final int HTTPS_PORT = 443;

    private static final int HANDSHAKE_MILLIS = 30_000;
    private static final Duration CERTIFICATE_LIFE = Duration.ofDays(3_650);

    /// Opens a connection to a member that is available.
    public interface Members {
        /// @param account the value of [PodHeaders#ACCOUNT]
        Socket connect(String account) throws IOException;
    }

    private final ServerSocket listener;
    private final List<ServerSocket> listeners = new ArrayList<>();
    private final @Nullable PodNetwork pods;
    private final SSLContext tls;
    private final String certificate;
    private final Semaphore permits = new Semaphore(CONNECTIONS_MAX);

    @GuardedBy("itself")
    private final RepeatedFailure failure = new RepeatedFailure("connect a pod to the API");

    /// @param nodeId distinguishes the agents of one machine
    /// @param pods a second network in which the tunnel listens at the same address; null for none
    public ApiTunnel(String nodeId, @Nullable PodNetwork pods) throws IOException {
        this.pods = pods;
        this.listener = listen(ServiceNames.loopbackFor(nodeId), pods != null);
        listeners.add(listener);
        if (pods != null) {
            listeners.add(pods.newServerSocket());
            listeners.getLast().bind(address(), CONNECTIONS_MAX);
        }
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair keys = generator.generateKeyPair();
            X509Certificate own = selfSigned(keys, listener.getInetAddress());
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            store.setKeyEntry("own", keys.getPrivate(), new char[0], new Certificate[] {own});
            KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(store, new char[0]);
            this.tls = SSLContext.getInstance("TLS");
            tls.init(managers.getKeyManagers(), null, null);
            this.certificate = "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(own.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (GeneralSecurityException | OperatorCreationException e) {
            close();
            throw new IOException("cannot create the certificate for the API of pods: " + e, e);
        }
    }

    private static ServerSocket listen(InetAddress own, boolean needsOwnAddress) throws IOException {
        try {
            return new ServerSocket(HTTPS_PORT, CONNECTIONS_MAX, own);
        } catch (IOException _) {
            return new ServerSocket(0, CONNECTIONS_MAX, needsOwnAddress ? own : InetAddress.ofLiteral("127.0.0.1"));
        }
    }

    private static X509Certificate selfSigned(KeyPair keys, InetAddress address)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        var subject = new X500Name("CN=althing-node-" + UUID.randomUUID());
        Instant now = Instant.now();
        var extensions = new JcaX509ExtensionUtils();
        GeneralName[] names = Stream.concat(
                        Stream.of(new GeneralName(GeneralName.iPAddress, address.getHostAddress())),
                        Stream.of("", ".default", ".default.svc", ".default.svc.cluster.local")
                                .map(end -> new GeneralName(GeneralName.dNSName, "kubernetes" + end)))
                .toArray(GeneralName[]::new);
        return new JcaX509CertificateConverter()
                .getCertificate(new JcaX509v3CertificateBuilder(
                                subject,
                                BigInteger.valueOf(now.toEpochMilli()),
                                Date.from(now.minus(Duration.ofDays(1))),
                                Date.from(now.plus(CERTIFICATE_LIFE)),
                                subject,
                                keys.getPublic())
                        .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
                        .addExtension(
                                Extension.subjectKeyIdentifier,
                                false,
                                extensions.createSubjectKeyIdentifier(keys.getPublic()))
                        .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate())));
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.getLocalSocketAddress();
    }

    /// Returns the certificate in PEM format.
    public String certificate() {
        return certificate;
    }

    public void start(Members members) {
        listeners.forEach(each -> ProxiedConnections.accept(
                each, permits, client -> serve(client, each.equals(listener) ? null : pods, members)));
    }

    /// @param network the network from which the connection comes; null for that of the machine
    private void serve(Socket plain, @Nullable PodNetwork network, Members members) {
        try (plain;
                var client = (SSLSocket) tls.getSocketFactory().createSocket(plain, null, true)) {
            client.setSoTimeout(HANDSHAKE_MILLIS);
            client.startHandshake();
            client.setSoTimeout(0);
            try (Socket member = connect(members, accountOf(plain, network))) {
                Thread.startVirtualThread(() -> {
                    ProxiedConnections.copy(member, client);
                    ProxiedConnections.close(client);
                });
                ProxiedConnections.copy(client, member);
            }
        } catch (IOException _) {
            // The client sees a closed connection, and tries again.
        } finally {
            permits.release();
        }
    }

    /// Identifies a container by its address. Without the capability `NET_RAW`, it cannot use another.
    private static String accountOf(Socket client, @Nullable PodNetwork network) throws IOException {
        if (network == null) {
            return PodHeaders.ANY_ACCOUNT;
        } else if (network.rules().pods().get(client.getInetAddress()) instanceof NetworkRules.Pod pod) {
            return Authorization.SERVICE_ACCOUNT_PREFIX + pod.namespace() + ":" + pod.account();
        }
        throw new IOException("no pod has the address " + client.getInetAddress());
    }

    private Socket connect(Members members, String account) throws IOException {
        try {
            Socket member = members.connect(account);
            synchronized (failure) {
                failure.succeeded();
            }
            return member;
        } catch (IOException e) {
            synchronized (failure) {
                failure.failed(e);
            }
            throw e;
        }
    }

    @Override
    public void close() {
        listeners.forEach(ProxiedConnections::close);
    }
}
