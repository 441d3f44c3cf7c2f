package io.althing.acceptance.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.platform.ProtocolModule;
import io.althing.platform.ProtocolModules;
import io.althing.platform.settings.ListenUrl;
import io.althing.server.config.ServerConfig;
import io.althing.server.config.UsageException;
import io.althing.testkit.process.ChildProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/// What the tests of the files in `ops/` share.
final class Deployment {
    static final Path OPS = Path.of("../../ops").toAbsolutePath().normalize();

    private Deployment() {}

    /// @param text standard output and standard error
    record Output(int exitCode, String text) {
        static Output of(ChildProgram program) throws IOException {
            ChildProgram.Result result = program.run();
            return new Output(result.exitCode(), result.output());
        }

        String ofSuccess() {
            assertThat(exitCode).as(text).isZero();
            return text;
        }

        String ofFailure() {
            assertThat(exitCode).as(text).isNotZero();
            return text;
        }
    }

    /// The protocols of the server that have ports of their own, without those that only tests have.
    static List<String> protocols() {
        return ProtocolModules.installed().stream()
                .filter(module -> !module.isBuiltIn())
                .filter(module -> module.getClass().getName().startsWith("io.althing.protocol."))
                .map(ProtocolModule::name)
                .toList();
    }

    /// The default ports of all protocols, such as `8600/udp`.
    static Set<String> defaultPorts() throws UsageException {
        return listenUrls(ServerConfig.of(List.of("--protocols=" + String.join(",", protocols())))).stream()
                .map(Deployment::port)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /// The ports of protocols that other machines can reach.
    static Set<String> openPorts(ServerConfig config) {
        return listenUrls(config).stream()
                .filter(url -> url.address().getHostString().equals("0.0.0.0"))
                .map(Deployment::port)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static List<ListenUrl> listenUrls(ServerConfig config) {
        return config.protocols().stream()
                .flatMap(protocol -> protocol.listenUrls().stream())
                .toList();
    }

    private static String port(ListenUrl url) {
        return url.address().getPort() + (url.transport() == ListenUrl.Transport.UDP ? "/udp" : "/tcp");
    }

    static List<Object> documents(String yaml) {
        List<Object> all = new ArrayList<>();
        new Load(LoadSettings.builder().build()).loadAllFromString(yaml).forEach(all::add);
        return all;
    }

    /// Follows keys and indexes, separated by dots. Returns null if the last key is absent.
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // YAML has no types to check
    static <T> T at(Object tree, String path) {
        Object found = tree;
        for (String step : path.split("\\.")) {
            found = found instanceof List<?> list ? list.get(Integer.parseInt(step)) : ((Map<?, ?>) found).get(step);
        }
        return (T) found;
    }
}
