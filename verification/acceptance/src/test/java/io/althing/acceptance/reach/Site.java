package io.althing.acceptance.reach;

import io.althing.server.tls.TestAuthority;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.ForeignPrograms;
import io.althing.testkit.process.RunningProgram;
import io.althing.testkit.process.ServerProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster of the packaged program on simulated [Machines], with what one [Way] puts in front of it.
final class Site implements AutoCloseable {
    private static final Path PAGE = Path.of("../../docs/operate/proxies.md");
    private static final Duration START_LIMIT = Duration.ofMinutes(4);

    private final Path folder;
    private final Way way;
    private final int size;
    private final Machines machines = new Machines();
    private final List<List<String>> hosts = new ArrayList<>();
    private final Map<String, RunningProgram> running = new TreeMap<>();

    Site(Path folder, Way way, int size) throws IOException {
        this.folder = folder;
        this.way = way;
        this.size = size;
    }

    /// Starts the members and any proxy, and returns the probe for clients that use this way.
    ClientProbe start() throws Exception {
        for (int member = 0; member < size; member++) {
            hosts.add(machines.addInner(11 + member, way == Way.IPV6));
            launch(member);
        }
        for (int member = 0; member < size; member++) {
            awaitReady(member);
        }
        if (way == Way.DIRECT || way == Way.IPV6) {
            List<Entrance> members = IntStream.range(0, size)
                    .mapToObj(i -> Entrance.at(address(i)))
                    .toList();
            return ClientProbe.start(folder, way, machines.addInner(2, way == Way.IPV6), members);
        }
        if (way == Way.HTTP_PROXY) {
            startNginx();
        } else {
            startHaproxy();
        }
        var entrance = new Entrance(Machines.GATEWAY_OUTER, port -> way == Way.HTTP_PROXY ? 443 : port);
        return ClientProbe.start(folder, way, machines.addOuter(2), List.of(entrance));
    }

    private String address(int member) {
        return Machines.innerAddress(11 + member, way == Way.IPV6);
    }

    private String url(int member, int port) {
        return "http://" + (way == Way.IPV6 ? "[" + address(member) + "]" : address(member)) + ":" + port;
    }

    private List<String> flagsOfWay() {
        return switch (way) {
            case BALANCER -> List.of("--advertise=" + Machines.GATEWAY_OUTER);
            case PROXY_PROTOCOL -> List.of("--trusted-proxy=" + Machines.GATEWAY_INNER + "=proxy-protocol");
            case HTTP_PROXY -> List.of("--trusted-proxy=" + Machines.GATEWAY_INNER + "=forwarded");
            default -> List.of();
        };
    }

    private void launch(int member) throws IOException {
        String cluster = IntStream.range(0, size)
                .mapToObj(i -> "m" + i + "=" + url(i, 2380))
                .collect(Collectors.joining(","));
        String name = "m" + member;
        var serve = ServerProgram.ofProperty()
                .forShortRuns()
                .command(List.of("serve", "--name=" + name))
                .arguments("--data-dir=" + folder.resolve(name), "--initial-cluster=" + cluster)
                .arguments("--listen-peer-urls=" + url(member, 2380))
                .arguments("--initial-advertise-peer-urls=" + url(member, 2380))
                .arguments("--protocols=all", "--listen=" + (way == Way.IPV6 ? "::" : "0.0.0.0"))
                .arguments("--rocketmq-create-topics", "--warm-up=0")
                .arguments(flagsOfWay());
        run(name, serve.wrappedIn(hosts.get(member)));
    }

    private RunningProgram run(String name, ChildProgram program) throws IOException {
        RunningProgram started = program.in(folder)
                .logTo(folder.resolve(name + ".log"))
                .limit(START_LIMIT)
                .start();
        running.put(name, started);
        return started;
    }

    private void awaitReady(int member) throws IOException {
        var ready = curl(hosts.get(member), "--fail", url(member, Entrance.CLIENT_PORT) + "/readyz");
        running.get("m" + member).await("become ready", () -> succeeds(ready));
    }

    private static ChildProgram curl(List<String> machine, String... arguments) {
        return ChildProgram.of(ForeignPrograms.find("curl"), "--silent", "--noproxy", "*", "--max-time", "10")
                .arguments(arguments)
                .wrappedIn(machine);
    }

    private static boolean succeeds(ChildProgram program) {
        try {
            return program.run().exitCode() == 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the status with which the first member responds to a request for a host name.
    String statusFor(String hostName) throws IOException {
        return curl(hosts.getFirst(), "--output", "/dev/null", "--write-out", "%{http_code}")
                .arguments("--header", "Host: " + hostName, url(0, Entrance.CLIENT_PORT) + "/version")
                .run()
                .orThrow();
    }

    void kill(int member) {
        running.get("m" + member).close();
    }

    void restart(int member) throws IOException {
        launch(member);
        awaitReady(member);
    }

    /// With the PROXY protocol, the ports take turns in using its two versions.
    private void startHaproxy() throws IOException {
        var configuration = new StringBuilder("""
            defaults
              mode tcp
              maxconn 200
              timeout connect 2s
              timeout client 1h
              timeout server 1h
              retries 3
              option redispatch 1
            """);
        List<Integer> ports = Entrance.usualPorts();
        for (int port : ports) {
            String version = ports.indexOf(port) % 2 == 0 ? " send-proxy-v2" : " send-proxy";
            configuration.append("listen port%d\n  bind :%d\n".formatted(port, port));
            for (int member = 0; member < size; member++) {
                configuration.append("  server m%d %s:%d check inter 1s%s\n"
                        .formatted(member, address(member), port, way == Way.PROXY_PROTOCOL ? version : ""));
            }
        }
        Files.writeString(folder.resolve("haproxy.cfg"), configuration);
        var haproxy = ChildProgram.of(ForeignPrograms.find("haproxy"), "-db", "-n", "1000", "-f", "haproxy.cfg");
        var ready = curl(machines.gateway(), "http://127.0.0.1:2379/version");
        run("haproxy", haproxy.wrappedIn(machines.gateway())).await("listen", () -> succeeds(ready));
    }

    /// Runs the configuration that the docs give, whose members have the addresses of this site.
    private void startNginx() throws Exception {
        TestAuthority authority = TestAuthority.in(folder, "proxy");
        var own = authority.issue("nginx", TestAuthority.Wanted.of("nginx", Machines.GATEWAY_OUTER));
        Files.copy(authority.certificate(), folder.resolve("authority.pem"));
        Files.copy(own.certificate(), folder.resolve("proxy.crt"));
        Files.copy(own.key(), folder.resolve("proxy.key"));
        String documented = Files.readString(PAGE).split("```nginx\n", 2)[1].split("```", 2)[0];
        Files.writeString(folder.resolve("nginx.conf"), """
            daemon off; master_process off; user root; pid nginx.pid; error_log stderr;
            events {}
            http {
              access_log off;
              client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp;
              uwsgi_temp_path temp; scgi_temp_path temp;
            %s}
            """.formatted(documented));
        var nginx = ChildProgram.of(ForeignPrograms.find("nginx"), "-p", folder + "/", "-c", "nginx.conf");
        var ready = curl(machines.gateway(), "--insecure", "https://127.0.0.1/");
        run("nginx", nginx.wrappedIn(machines.gateway())).await("listen", () -> succeeds(ready));
    }

    @Override
    public void close() {
        running.values().forEach(RunningProgram::close);
        machines.close();
    }
}
