package io.althing.embedded;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse.ContainerState;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.StartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;

/// Runs each member as a container, with Testcontainers 1.21 or 2.
///
/// Each port is published under its own number, and not under a random one as Testcontainers would do.
/// A member then keeps its ports when it restarts, the addresses that it advertises are right, and
/// Nacos' gRPC port stays 1,000 above its HTTP port.
final class ContainerRunner implements MemberRunner {
    /// The user of the image must be able to read the initial data.
    private static final int READABLE_FOR_ALL = 0b111_101_101;

    private final MemberLayout layout;
    private final List<InitSource> init;
    private final DockerImageName image;
    private final DockerClient docker = DockerClientFactory.instance().client();
    private final String host = DockerClientFactory.instance().dockerHostIpAddress();
    private final Network network = Network.newNetwork();
    private final Map<Integer, GenericContainer<?>> containers = new ConcurrentHashMap<>();

    private ContainerRunner(MemberLayout layout, List<InitSource> init, String image) {
        this.layout = layout;
        this.init = init;
        this.image = DockerImageName.parse(image);
    }

    /// Returns the interface, so that the caller can be loaded without Testcontainers.
    static MemberRunner of(MemberLayout layout, List<InitSource> init, String image) {
        return new ContainerRunner(layout, init, image);
    }

    @Override
    public String host() {
        return host.equals("localhost") ? "127.0.0.1" : host;
    }

    @Override
    public void start(int member) {
        if (containers.containsKey(member)) {
            docker.startContainerCmd(id(member)).exec();
            return;
        }
        GenericContainer<?> container = new GenericContainer<>(image);
        List<String> flags = new ArrayList<>();
        flags.add("--advertise=" + host());
        for (int i = 0; i < init.size(); i++) {
            InitSource source = init.get(i);
            String target = "/init/" + i + "/" + source.path.getFileName();
            container.withCopyFileToContainer(MountableFile.forHostPath(source.path, READABLE_FOR_ALL), target);
            flags.add("--init=" + source.prefix + target);
        }
        container.setCommand(
                layout.arguments(member, "0.0.0.0", each -> "m" + each, flags).toArray(new String[0]));
        container.setNetwork(network);
        container.withNetworkAliases("m" + member);
        container.withCreateContainerCmdModifier(command -> publishPorts(member, command));
        // A member serves only when a majority runs, so the cluster waits after it has started all of them.
        container.withStartupCheckStrategy(new NoCheck());
        container.setWaitStrategy(new NoWait());
        container.start();
        containers.put(member, container);
    }

    private void publishPorts(int member, CreateContainerCmd command) {
        Ports bindings = new Ports();
        for (String name : layout.names()) {
            int port = layout.port(member, name);
            // The members have no authentication, so an engine on this machine offers them only to this machine.
            Ports.Binding binding = host().equals("127.0.0.1")
                    ? Ports.Binding.bindIpAndPort(host(), port)
                    : Ports.Binding.bindPort(port);
            bindings.bind(ExposedPort.tcp(port), binding);
            if (name.equals("dns")) {
                bindings.bind(ExposedPort.udp(port), binding);
            }
        }
        command.withExposedPorts(new ArrayList<>(bindings.getBindings().keySet()));
        command.getHostConfig().withPortBindings(bindings);
    }

    private String id(int member) {
        return containers.get(member).getContainerId();
    }

    @Override
    public boolean isRunning(int member) {
        return containers.containsKey(member) && state(member).getRunning();
    }

    /// Testcontainers' own `isRunning` would report a failure of the engine as a stopped container.
    private ContainerState state(int member) {
        return docker.inspectContainerCmd(id(member)).exec().getState();
    }

    @Override
    public void signal(int member, String name) {
        try {
            docker.killContainerCmd(id(member)).withSignal(name).exec();
        } catch (DockerException e) {
            if (isRunning(member)) {
                throw e;
            }
        }
    }

    @Override
    public int exitCode(int member) {
        return state(member).getExitCodeLong().intValue();
    }

    @Override
    public void pause(int member) {
        docker.pauseContainerCmd(id(member)).exec();
    }

    @Override
    public void resume(int member) {
        docker.unpauseContainerCmd(id(member)).exec();
    }

    @Override
    public void erase(int member) {
        GenericContainer<?> container = containers.remove(member);
        if (container != null) {
            container.stop();
        }
    }

    @Override
    public String log(int member) {
        return containers.containsKey(member) ? containers.get(member).getLogs() : "";
    }

    @Override
    public void close() {
        for (int member = 0; member < layout.size(); member++) {
            erase(member);
        }
        network.close();
    }

    private static final class NoCheck extends StartupCheckStrategy {
        @Override
        public StartupStatus checkStartupState(DockerClient docker, String id) {
            return StartupStatus.SUCCESSFUL;
        }
    }

    private static final class NoWait extends AbstractWaitStrategy {
        @Override
        protected void waitUntilReady() {}
    }
}
