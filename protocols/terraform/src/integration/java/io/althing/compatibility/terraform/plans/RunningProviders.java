package io.althing.compatibility.terraform.plans;

import io.althing.compatibility.terraform.TerraformProgram;
import io.althing.stacks.provider.PluginProcess;
import io.althing.stacks.provider.PluginProvider;
import io.althing.stacks.provider.Provider;
import io.althing.stacks.provider.ProviderFinder;
import io.althing.stacks.state.ProviderAddress;
import io.althing.testkit.process.ChildProgram;
import io.althing.testkit.process.RunningProgram;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The real providers, started once for each of the two programs. Starting them for every plan
/// would take most of the time of a comparison.
final class RunningProviders implements AutoCloseable {
    private static final String ATTACHMENT = """
            "hashicorp/%s": {"Protocol": "grpc", "ProtocolVersion": 5, "Pid": %d, "Test": true,
                             "Addr": {"Network": "unix", "String": "%s"}}""";

    private final Map<String, Provider> ours = new HashMap<>();
    private final List<RunningProgram> theirs = new ArrayList<>();
    private final List<String> attachments = new ArrayList<>();

    RunningProviders(Path folder) throws IOException {
        var finder = new ProviderFinder(List.of(TerraformProgram.plugins()), folder);
        for (String name : List.of("random", "local", "tls")) {
            Path program = finder.find("hashicorp/" + name, "").program();
            ours.put(
                    ProviderAddress.fullSource(name),
                    PluginProvider.start(program, folder, PluginProvider.Timeouts.DEFAULT, _ -> {}));
            RunningProgram running = ChildProgram.of(program)
                    .in(folder)
                    .environment(Map.ofEntries(PluginProcess.COOKIE))
                    .environment(Map.of("PLUGIN_PROTOCOL_VERSIONS", "5", "PLUGIN_UNIX_SOCKET_DIR", folder.toString()))
                    .environment(Map.of("TF_LOG_SDK", "off", "TF_LOG_SDK_PROTO", "off", "TF_LOG_SDK_FRAMEWORK", "off"))
                    .environment(Map.of("GOMAXPROCS", "1", "GOGC", "800"))
                    .separateErrors()
                    .start();
            theirs.add(running);
            String socket = running.awaitOutput("|grpc").output().split("\\|", -1)[3];
            attachments.add(ATTACHMENT.formatted(name, running.process().pid(), socket));
        }
    }

    /// Returns the value of `TF_REATTACH_PROVIDERS` with which OpenTofu uses the running providers.
    String attachment() {
        return "{" + String.join(",", attachments) + "}";
    }

    /// Returns a provider for our engine, which keeps running when the engine closes it.
    Provider borrow(String source) {
        return (Provider) Proxy.newProxyInstance(
                Provider.class.getClassLoader(), new Class<?>[] {Provider.class}, (_, method, arguments) -> {
                    try {
                        return method.getName().equals("close") ? null : method.invoke(ours.get(source), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    @Override
    public void close() {
        ours.values().forEach(Provider::close);
        theirs.forEach(RunningProgram::close);
    }
}
