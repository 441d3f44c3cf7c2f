package io.althing.feature.registry.state.model;

import java.util.regex.Pattern;

/// The hosts that mean another machine on each machine. Only the text counts, so all members come to
/// the same result.
public final class Loopback {
    private static final Pattern HOSTS =
            Pattern.compile("(?i)(.*\\.)?localhost\\.?|\\[?((::ffff:)?127(\\.\\d{1,3}){1,3}|[0:]{1,35}:0{0,3}1)]?");

    private Loopback() {}

    /// @param host a name or an IP address
    public static boolean is(String host) {
        return HOSTS.matcher(host).matches();
    }
}
