package io.althing.architecture.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.client.config.ConfigAdmin;
import io.althing.client.config.ConfigAdmin.Publication;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigParser;
import io.althing.client.coordination.Grant;
import io.althing.client.coordination.LockState;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.discovery.InstanceOptions;
import io.althing.client.kv.Keys;
import io.althing.client.messaging.NewMessage;
import io.althing.client.messaging.ReceivedMessage;
import io.althing.client.messaging.Topic;
import io.althing.client.messaging.TopicSettings;
import io.althing.client.watch.Watch;
import io.althing.client.watch.WatchReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.TrustManager;

/// Writes ten keys a second as a user of the team `shop`, and keeps a lock, a watch and a registered
/// instance. It repeats no request, because the SDK must hide all restarts.
public final class SdkTeamApplication implements TeamApplication {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final Althing althing;
    private final String name;
    private final String prefix;
    private final String lock;
    private final Grant grant;
    private final WatchReader watch;
    private final Future<?> writer;
    private long acknowledged;
    private long watched;

    /// @param name begins with `shop-`, and differs between applications
    public SdkTeamApplication(String name, List<String> urls, List<TrustManager> trust, String user, String password) {
        this.name = name;
        prefix = "shop/" + name + "/";
        lock = "shop/lock-of-" + name;
        althing = Althing.connect(
                urls,
                AlthingOptions.defaults()
                        .tls(Tls.managedBy(List.of(), trust))
                        .login(user, password)
                        .timeout(WAIT)
                        .session(SessionOptions.defaults().ttl(WAIT)));
        grant = althing.locks().lock(lock).acquire().await();
        althing.services()
                .register(InstanceOptions.of(name, "10.0.0.1", 80))
                .started()
                .await();
        althing.messagingAdmin().create(TopicSettings.of(name)).await();
        watch = althing.watches().read(Watch.prefix(prefix));
        watch.started();
        writer = thread.scheduleWithFixedDelay(this::write, 0, 100, TimeUnit.MILLISECONDS);
    }

    private synchronized void write() {
        althing.kv().put(prefix + acknowledged, "written").await();
        acknowledged++;
    }

    @Override
    public synchronized void check() {
        if (writer.isDone()) {
            throw new AssertionError("a write of " + name + " has failed", writer.exceptionNow());
        }
        write();
        assertThat(althing.kv().count(Keys.prefix(prefix)).await())
                .as("the keys of %s", name)
                .isEqualTo(acknowledged);
        checkWatch();
        assertThat(grant.loss()).as("the loss of the lock of %s", name).isEmpty();
        assertThat(althing.locks().lockState(lock).await().holders())
                .extracting(LockState.Holder::token)
                .containsExactly(grant.token());
        try (var view = althing.services().subscribe(name)) {
            assertThat(view.started().await().all()).hasSize(1);
        }
        checkMessage("number=" + acknowledged);
        checkConfiguration("number=" + acknowledged);
    }

    private void checkWatch() {
        while (watched < acknowledged) {
            int events = watch.next(WAIT).size();
            assertThat(events).as("the events of %s after %d", name, watched).isPositive();
            watched += events;
        }
        assertThat(watched).as("the events of %s", name).isEqualTo(acknowledged);
    }

    private void checkMessage(String text) {
        Topic topic = althing.topic(name);
        topic.publish(NewMessage.of(text)).await();
        List<ReceivedMessage> taken = topic.take(name, 10, WAIT.dividedBy(2)).await();
        assertThat(taken).extracting(ReceivedMessage::text).containsExactly(text);
        topic.acknowledge(name, taken).await();
    }

    private void checkConfiguration(String text) {
        var file = new ConfigName("default", name, "shop", "default", "application");
        var content = new ConfigFile(ConfigFile.Format.PROPERTIES, text);
        althing.configAdmin()
                .publish(List.of(new Publication(file, content, ConfigAdmin.ANY)), "")
                .await();
        try (var view = althing.configs().subscribe(file, ConfigParser.text())) {
            assertThat(view.started().await().get()).isEqualTo(text);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        althing.close();
    }
}
