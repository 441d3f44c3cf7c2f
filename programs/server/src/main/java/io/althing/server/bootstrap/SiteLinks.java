package io.althing.server.bootstrap;

import com.google.protobuf.ByteString;
import io.althing.api.v1.SiteMessage;
import io.althing.api.v1.StandbysGrpc;
import io.althing.backup.Backup;
import io.althing.backup.BackupPrimary;
import io.althing.backup.SuccessorNotes;
import io.althing.backup.storage.BackupStorage;
import io.althing.client.rpc.CallMeter;
import io.althing.client.rpc.ClientSettings;
import io.althing.client.rpc.Rpc;
import io.althing.node.PrimarySource;
import io.althing.node.encryption.FileCipher;
import io.althing.node.runtime.RunningMember;
import io.althing.node.standby.RemotePrimary;
import io.althing.platform.concurrent.Background;
import io.althing.platform.settings.TrustedAuthorities;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.StandbyOptions;
import io.althing.store.cluster.SiteState;
import io.althing.store.cluster.Successor;
import io.althing.store.engine.FileErrors;
import io.grpc.TlsChannelCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Connects a member to the other sites: to the source in `--standby-of`, and to the notes that a
/// successor leaves in this cluster's backup.
public final class SiteLinks implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(SiteLinks.class.getName());

    /// The time for one request to the primary, with all attempts.
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// After this time, a request goes to another member of the primary. It must suffice for 1 MiB.
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration REFUSED_TIMEOUT = Duration.ofSeconds(2);
    private static final int RESPONSE_BYTES_MAX = 64 << 20;
    private static final long LEADER_CHECK_MILLIS = 100;
    private static final Duration NOTES_PERIOD_MAX = Duration.ofSeconds(5);

    private final RunningMember member;
    private final String name;
    private final Deque<Runnable> closers = new ArrayDeque<>();

    // The following fields are used only on the thread that reads the notes.
    private long checkedTerm;
    private long checkedNanos;
    private String lastFailure = "";

    private SiteLinks(RunningMember member, String name) {
        this.member = member;
        this.name = name;
    }

    /// Makes the member follow its source, if it has one. Call this before the member's controllers
    /// start, so that none of them writes to a new standby.
    ///
    /// @param cipher completes when the master keys are loaded
    /// @throws IOException if a password, a certificate or the storage cannot be opened
    public static SiteLinks open(ServerConfig config, RunningMember member, CompletableFuture<FileCipher> cipher)
            throws IOException {
        var links = new SiteLinks(member, config.name());
        switch (config.standby()) {
            case null -> {}
            case StandbyOptions.OfCluster cluster -> {
                PrimarySource source = links.connect(cluster);
                member.standby().expect(cluster.name());
                member.standby().follow(source);
            }
            case StandbyOptions.OfBackup backup -> {
                BackupStorage storage = backup.location().open();
                links.closers.push(storage::close);
                Executor thread = links.thread("standby-");
                member.standby().expect(backup.name());
                Background.logFailure(cipher.thenAccept(keys -> member.standby()
                        .follow(new BackupPrimary(
                                storage, keys, member.status().clusterId(), backup.clusterId(), thread))));
            }
        }
        return links;
    }

    private ScheduledExecutorService thread(String role) {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().name(role + name).daemon(true).factory());
        closers.push(thread::shutdownNow);
        return thread;
    }

    private PrimarySource connect(StandbyOptions.OfCluster cluster) throws IOException {
        var tls = TlsChannelCredentials.newBuilder();
        if (cluster.authorities() instanceof Path authorities) {
            tls.trustManager(TrustedAuthorities.manager(authorities));
        }
        if (cluster.certificate() instanceof Path certificate && cluster.key() instanceof Path key) {
            tls.keyManager(certificate.toFile(), key.toFile());
        }
        ClientSettings.Login login = cluster.passwordFile() instanceof Path file
                ? new ClientSettings.Login(
                        cluster.user(), Files.readString(file).replaceFirst("\\R$", ""))
                : null;
        Rpc rpc = Rpc.of(new ClientSettings(
                cluster.endpoints(),
                login,
                tls.build(),
                null,
                TIMEOUT,
                ATTEMPT_TIMEOUT,
                REFUSED_TIMEOUT,
                RESPONSE_BYTES_MAX,
                false,
                Runnable::run,
                CallMeter.NONE,
                "althing-standby"));
        closers.push(rpc::close);
        return new RemotePrimary(request -> rpc.read(
                        StandbysGrpc.getExchangeMethod(),
                        SiteMessage.newBuilder()
                                .setContent(ByteString.copyFrom(request))
                                .build(),
                        response -> response.getContent().toByteArray())
                .future());
    }

    /// Makes the leader look for the note of a successor in the cluster's own backup: as soon as it
    /// leads, and then as often as it uploads, but at least every five seconds.
    @SuppressWarnings("FutureReturnValueIgnored") // The task handles its own failures.
    public void watchBackup(Backup own, Duration uploadInterval) {
        long periodNanos = Math.min(uploadInterval.toNanos(), NOTES_PERIOD_MAX.toNanos());
        thread("successor-")
                .scheduleWithFixedDelay(
                        () -> readNotes(own, periodNanos), 0, LEADER_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void readNotes(Backup own, long periodNanos) {
        long term = member.committedLog().status().ledTerm();
        if (term == 0 || (term == checkedTerm && System.nanoTime() - checkedNanos < periodNanos)) {
            return;
        }
        checkedTerm = term;
        checkedNanos = System.nanoTime();
        SiteState site = member.store().sites().own();
        try {
            Successor successor = SuccessorNotes.newest(
                    own, site.generation() + 1, member.clusterClock().millis());
            if (successor != null && site.yieldsTo(successor)) {
                Background.logFailure(member.standby().retireFor(successor));
            }
            lastFailure = "";
        } catch (IOException | RuntimeException e) {
            if (!FileErrors.explain(e).equals(lastFailure)) {
                lastFailure = FileErrors.explain(e);
                LOG.log(
                        System.Logger.Level.WARNING,
                        "event=successor_unknown why=\"{0}\" note=\"this cluster cannot see in its backup"
                                + " whether a standby has taken over\"",
                        lastFailure);
            }
        }
    }

    @Override
    public void close() {
        member.standby().stop();
        closers.forEach(Runnable::run);
    }
}
