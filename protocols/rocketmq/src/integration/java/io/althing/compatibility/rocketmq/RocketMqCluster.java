package io.althing.compatibility.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientConfigurationBuilder;
import org.apache.rocketmq.client.apis.ClientServiceProvider;

/// Members that serve RocketMQ's clients. Client and server have classes with the same names, so
/// the members run with a class loader of their own.
final class RocketMqCluster implements AutoCloseable {
    static final ClientServiceProvider PROVIDER;

    static {
        // Otherwise the client would write to the home directory.
        System.setProperty("rocketmq.log.root", Path.of("target", "client-logs").toString());
        System.setProperty("rocketmq.log.level", System.getProperty("client.log.level", "off"));
        System.setProperty(
                "rocketmq.client.logRoot", Path.of("target", "client-logs").toString());
        System.setProperty("rocketmq.client.logLevel", "ERROR");
        System.setProperty(
                "rocketmq.client.localOffsetStoreDir",
                Path.of("target", "client-offsets").toString());
        PROVIDER = ClientServiceProvider.loadService();
    }

    private final URLClassLoader loader;
    private final UnaryOperator<String> commands;

    RocketMqCluster() throws Exception {
        this(false);
    }

    RocketMqCluster(boolean createsTopics) throws Exception {
        this(3, createsTopics);
    }

    RocketMqCluster(int members, boolean createsTopics) throws Exception {
        loader = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader());
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            @SuppressWarnings("unchecked") // a class of the JDK
            var loaded = (UnaryOperator<String>) loader.loadClass(ClusterCommands.class.getName())
                    .getDeclaredConstructor(int.class, boolean.class)
                    .newInstance(members, createsTopics);
            commands = loaded;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static URL[] classPath() throws MalformedURLException {
        List<URL> all = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!entry.contains("rocketmq-client-java")) {
                all.add(Path.of(entry).toUri().toURL());
            }
        }
        return all.toArray(URL[]::new);
    }

    /// The addresses of all running members.
    String endpoints() {
        return commands.apply("endpoints");
    }

    /// The same for classic clients, the leader first.
    String nameServers() {
        return commands.apply("name-servers");
    }

    /// Where the leader serves the native API.
    String clientUrl() {
        return commands.apply("client-url");
    }

    /// With the addresses of all running members, and time for busy machines.
    ClientConfigurationBuilder configuration() {
        return ClientConfiguration.newBuilder().setEndpoints(endpoints()).setRequestTimeout(Duration.ofSeconds(20));
    }

    /// @param type a `TopicType`
    void createTopic(String name, String type) {
        assertThat(commands.apply("create-topic " + name + " " + type)).contains("Saved");
    }

    /// @param attempts how often a message is delivered before it is a dead letter
    void createGroup(String name, int attempts) {
        assertThat(commands.apply("create-group " + name + " " + attempts)).contains("Saved");
    }

    /// Returns the number of the member that was the leader.
    String stopLeader() {
        return commands.apply("stop-leader");
    }

    /// Lets a member lead that does not serve RocketMQ's clients.
    void turnOffAtLeader() {
        commands.apply("turn-off-at-leader");
    }

    /// Runs a command of [ClusterCommands] that changes users or roles.
    void changeAuth(String command) {
        assertThat(commands.apply(command)).contains("Done");
    }

    void restart(String member) {
        commands.apply("restart " + member);
    }

    /// Does the next step of a rolling restart.
    void restartStep() {
        commands.apply("restart-step");
    }

    @Override
    public void close() throws IOException {
        commands.apply("close");
        loader.close();
    }
}
