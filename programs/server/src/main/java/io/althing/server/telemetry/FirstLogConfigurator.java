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

/// The initial log configuration, which writes text to standard error until [LogSetup] applies the
/// flags. Logback finds this class through the service loader. It is written in Java because
/// interpreting the same configuration as XML would take a twentieth of the CPU time of a member's
/// start.
///
/// If an application embeds a member and has its own Logback configuration file, that file is used
/// instead.
@ConfiguratorRank(ConfiguratorRank.CUSTOM_NORMAL_PRIORITY)
public final class FirstLogConfigurator extends ContextAwareBase implements Configurator {
    static final String APPENDER = "STDERR";

    /// Longer log messages are truncated, because values from clients can be megabytes long.
    static final int MESSAGE_LENGTH_MAX = 8_192;

    /// The format of a log line. Control characters are replaced, so that a value from a client can
    /// neither forge another log line nor control a terminal.
    private static final String PATTERN = "time=%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} level=%level logger=%logger{0} "
            + "%replace(%.-" + MESSAGE_LENGTH_MAX + "msg){'[\\p{Cntrl}\\u0080-\\u009f\\u2028\\u2029]', '?'}%n";

    private static final Map<String, Level> LEVELS = Map.of(
            "io.netty",
            Level.WARN,
            "io.grpc",
            Level.WARN,
            // This logger would report every call that is rejected for its size.
            "io.grpc.netty.NettyServerStream",
            Level.ERROR,
            // This logger would print a stack trace for each call that a client aborts or that violates HTTP/2.
            "io.grpc.netty.NettyServerHandler",
            Level.ERROR,
            // This logger would warn if there is no network card. The random number that replaces the MAC address
            // works just as well.
            "io.netty.util.internal.MacAddressUtil",
            Level.ERROR,
            // This logger would report for every Unix socket connection that it has no TCP options.
            "io.netty.bootstrap.ServerBootstrap",
            Level.ERROR,
            // At lower levels, these libraries would log the credentials of a bucket and the content of all
            // objects.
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
