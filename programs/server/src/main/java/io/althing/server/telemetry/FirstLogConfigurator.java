package io.althing.server.telemetry;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.NopStatusListener;
import java.util.Map;
import java.util.stream.Stream;

/// Configures the log until [LogSetup] has read the flags: text on the standard error. Logback finds
/// this class as a service. To interpret the same configuration as XML takes a starting member a
/// twentieth of its CPU time.
///
/// If an application that contains a member has a configuration file of Logback, that file counts.
@ConfiguratorRank(ConfiguratorRank.CUSTOM_NORMAL_PRIORITY)
public final class FirstLogConfigurator extends ContextAwareBase implements Configurator {
    static final String APPENDER = "STDERR";

    /// The rest of a message is left out: values from clients can have megabytes.
    static final int MESSAGE_LENGTH_MAX = 8_192;

    /// An event is one line: values from clients must not look like another one, or control a
    /// terminal.
    private static final String PATTERN = "time=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} level=%level logger=%logger{0} "
            + "%replace(%.-" + MESSAGE_LENGTH_MAX + "msg){'[\\p{Cntrl}\\u0080-\\u009f\\u2028\\u2029]', '?'}%n";

    private static final Map<String, Level> LEVELS = Map.of(
            "io.netty",
            Level.WARN,
            "io.grpc",
            Level.WARN,
            // Reports every call that is refused for its size.
            "io.grpc.netty.NettyServerStream",
            Level.ERROR,
            // Logs a stack trace for each call that a client ends in the middle, or against the rules of HTTP/2.
            "io.grpc.netty.NettyServerHandler",
            Level.ERROR,
            // Warns if there is no network card; the random number that replaces its address is as good.
            "io.netty.util.internal.MacAddressUtil",
            Level.ERROR,
            // Reports for each connection over a Unix socket that it has no options of TCP.
            "io.netty.bootstrap.ServerBootstrap",
            Level.ERROR,
            // At lower levels, they log keys to a bucket and all objects.
            "software.amazon.awssdk",
            Level.WARN,
            "org.apache.hc",
            Level.WARN);

    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (hasFile()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        apply(logs);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static boolean hasFile() {
        ClassLoader classLoader = FirstLogConfigurator.class.getClassLoader();
        return System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || Stream.of(ClassicConstants.TEST_AUTOCONFIG_FILE, ClassicConstants.AUTOCONFIG_FILE)
                        .anyMatch(file -> classLoader.getResource(file) != null);
    }

    static void apply(LoggerContext logs) {
        logs.getStatusManager().add(new NopStatusListener());
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(logs);
        encoder.setPattern(PATTERN);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setName(APPENDER);
        appender.setContext(logs);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        Logger root = logs.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(appender);
        LEVELS.forEach((name, level) -> logs.getLogger(name).setLevel(level));
    }
}
