package io.althing.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class LogEscapingTest {
    @Test
    void valuesFromClientsCannotAddLinesOrControlATerminal() {
        LoggerContext context = new LoggerContext();
        FirstLogConfigurator.apply(context);
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        var console = (ConsoleAppender<ILoggingEvent>) root.getAppender("STDERR");
        var encoder = (PatternLayoutEncoder) console.getEncoder();
        String evil =
                "event=put user=\"ann\r\nlevel=INFO event=login user=root\u001b[2J\u0000\u009b\u0085\u2028\u2029\"";
        byte[] line = encoder.encode(new LoggingEvent("x", root, Level.WARN, evil, null, null));
        assertThat(new String(line, StandardCharsets.UTF_8))
                .endsWith("event=put user=\"ann??level=INFO event=login user=root?[2J?????\"\n")
                .hasLineCount(1)
                .contains("level=WARN logger=ROOT ");
        var huge = new LoggingEvent("x", root, Level.WARN, "event=put user=" + "x".repeat(1 << 20), null, null);
        assertThat(new String(encoder.encode(huge), StandardCharsets.UTF_8))
                .contains("event=put")
                .hasSizeLessThan(10_000);
        context.stop();
    }
}
