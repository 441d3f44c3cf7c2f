package io.althing.platform.activity;

import io.althing.store.data.Limit;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/// Who calls. All connections with the same id count as one client. A text is empty if it is not
/// known.
///
/// @param application the name that the client gives itself; it is not verified
/// @param library the client's own description of its library; it is not verified
public record ClientId(String protocol, String user, String application, String address, String library)
        implements Comparable<ClientId> {
    /// The header of HTTP and gRPC in which a client names its application.
    public static final String APPLICATION_HEADER = "althing-application";

    /// The applications of `ctl` and of the console.
    public static final String CTL = "althing-ctl";

    public static final String CONSOLE = "althing-console";

    @Limit(
            of = "name of a client's application or library",
            per = Limit.Per.REQUEST,
            unit = Limit.Unit.CHARACTERS,
            beyond = "it is cut")
    private static final int TEXT_LENGTH_MAX = 96;

    private static final Comparator<ClientId> ORDER = Comparator.comparing(ClientId::application)
            .thenComparing(ClientId::library)
            .thenComparing(ClientId::address)
            .thenComparing(ClientId::user)
            .thenComparing(ClientId::protocol);

    /// Returns whether the client is one of the operators' tools, and so no application.
    public boolean isTool() {
        return application.equals(CTL) || application.equals(CONSOLE);
    }

    /// Cuts a client's text, and replaces the characters that could control a terminal or reorder
    /// the text around them.
    static String printable(@Nullable String text) {
        if (text == null) {
            return "";
        }
        int length = Math.min(text.length(), TEXT_LENGTH_MAX);
        char[] cleaned = null;
        for (int i = 0; i < length; i++) {
            if (!isPrintable(text.charAt(i))) {
                cleaned = cleaned == null ? text.substring(0, length).toCharArray() : cleaned;
                cleaned[i] = '?';
            }
        }
        return cleaned == null ? text.substring(0, length) : new String(cleaned);
    }

    private static boolean isPrintable(char each) {
        if (each >= ' ' && each <= '~') {
            return true;
        }
        int type = Character.getType(each);
        return type != Character.CONTROL
                && type != Character.FORMAT
                && type != Character.SURROGATE
                && type != Character.LINE_SEPARATOR
                && type != Character.PARAGRAPH_SEPARATOR;
    }

    int length() {
        return user.length() + application.length() + address.length() + library.length();
    }

    /// With an order, a hash table stays fast even if a client chooses texts that collide.
    @Override
    public int compareTo(ClientId other) {
        return ORDER.compare(this, other);
    }
}
