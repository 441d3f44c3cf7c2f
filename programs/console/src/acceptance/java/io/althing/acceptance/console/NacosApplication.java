package io.althing.acceptance.console;

import com.alibaba.nacos.api.NacosFactory;
import com.alibaba.nacos.api.config.ConfigService;
import com.alibaba.nacos.api.config.listener.AbstractListener;
import com.alibaba.nacos.api.exception.NacosException;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// An application that follows one file with Nacos' Java client. It runs with its own class loader,
/// because the server has other versions of some of the client's classes.
public final class NacosApplication implements AutoCloseable {
    private static final String TIMEOUT_MILLIS = "30000";

    private final ConfigService client;

    public NacosApplication(Properties settings, String group, String dataId, Consumer<String> receiver)
            throws NacosException {
        client = NacosFactory.createConfigService(settings);
        client.addListener(dataId, group, new AbstractListener() {
            @Override
            public void receiveConfigInfo(String text) {
                receiver.accept(text == null ? "" : text);
            }
        });
    }

    /// Starts the application.
    ///
    /// @param files a folder for the files of the client, which would otherwise go to the home
    ///     directory
    /// @param receiver gets each new text of the file, and an empty text if the file is deleted
    static AutoCloseable start(Path files, Properties settings, String group, String dataId, Consumer<String> receiver)
            throws IOException, ReflectiveOperationException {
        System.setProperty("JM.SNAPSHOT.PATH", files.toString());
        System.setProperty("JM.LOG.PATH", files.toString());
        System.setProperty("nacos.logging.default.config.enabled", "false");
        for (String name : List.of(
                "server.check.timeout", "timeout", "health.timeout", "channel.capability.negotiation.timeout")) {
            settings.put("nacos.remote.client.grpc." + name, TIMEOUT_MILLIS);
        }
        // The loader stays open, because the client's threads need classes until the process ends.
        var loader = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader());
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            return (AutoCloseable) loader.loadClass(NacosApplication.class.getName())
                    .getConstructor(Properties.class, String.class, String.class, Consumer.class)
                    .newInstance(settings, group, dataId, receiver);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private static URL[] classPath() throws IOException {
        List<URL> urls = new ArrayList<>();
        try (Stream<Path> jars = Files.list(Path.of("target", "nacos-client"))) {
            for (Path jar : jars.toList()) {
                urls.add(jar.toUri().toURL());
            }
        }
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.contains("nacos-api")) {
                urls.add(Path.of(entry).toUri().toURL());
            }
        }
        return urls.toArray(URL[]::new);
    }

    @Override
    public void close() throws NacosException {
        client.shutDown();
    }
}
