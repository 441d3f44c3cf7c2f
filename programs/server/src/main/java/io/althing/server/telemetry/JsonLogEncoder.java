package io.althing.server.telemetry;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Encodes each log event as a JSON object on one line. If the message starts with `event=`, each
/// `key=value` pair becomes a field. Any other message is put into the field `message`.
final class JsonLogEncoder extends EncoderBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /// Matches one `key=value` pair. A value may contain spaces, and ends where the next key
    /// begins.
    private static final Pattern FIELD =
            Pattern.compile("(\\w+)=(?:\"(.*?)\"|(.*?))(?=\\s+\\w+=|\\s*$)", Pattern.DOTALL);

    /// Matches the keys whose values are written as JSON numbers. The key decides the type, because
    /// some hexadecimal ids look like numbers.
    private static final Pattern NUMBERS = Pattern.compile("term|revision|not_told|open|at_most|.*_(ms|bytes)");

    private static final Pattern NUMBER = Pattern.compile("-?\\d{1,18}");
    private static final byte[] NOTHING = {};

    private final String member;
    private final LongSupplier term;

    JsonLogEncoder(String member, LongSupplier term) {
        this.member = member;
        this.term = term;
    }

    @Override
    public byte[] headerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] footerBytes() {
        return NOTHING;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        Map<String, String> fields = new LinkedHashMap<>();
        fields.put("ts", TIME.format(Instant.ofEpochMilli(event.getTimeStamp())));
        fields.put("level", event.getLevel().toString().toLowerCase(Locale.ROOT));
        fields.put("logger", event.getLoggerName());
        fields.put("member", member);
        fields.put("term", Long.toString(term.getAsLong()));
        String whole = String.valueOf(event.getFormattedMessage());
        String message = whole.substring(0, Math.min(whole.length(), FirstLogConfigurator.MESSAGE_LENGTH_MAX));
        if (message.startsWith("event=")) {
            Matcher field = FIELD.matcher(message);
            while (field.find()) {
                fields.put(field.group(1), field.group(2) == null ? field.group(3) : field.group(2));
            }
        } else {
            fields.put("event", "log");
            fields.put("message", message);
        }
        if (event.getThrowableProxy() != null) {
            fields.put("stack", ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
        return text(fields).getBytes(StandardCharsets.UTF_8);
    }

    private static String text(Map<String, String> fields) {
        StringBuilder line = new StringBuilder(256);
        fields.forEach((key, value) -> {
            line.append(line.isEmpty() ? "{" : ",");
            quote(key, line);
            line.append(':');
            if (NUMBERS.matcher(key).matches() && NUMBER.matcher(value).matches()) {
                line.append(Long.parseLong(value));
            } else {
                quote(value, line);
            }
        });
        return line.append("}\n").toString();
    }

    /// Appends the text as a JSON string. Control characters are escaped, because they could end
    /// the line or control a terminal.
    private static void quote(String text, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                out.append('\\').append(c);
            } else if (c < ' ' || c >= 0x7f && c < 0xa0 || c == '\u2028' || c == '\u2029' || Character.isSurrogate(c)) {
                out.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }
}
