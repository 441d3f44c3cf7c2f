package io.althing.feature.registry.state.model;

import java.util.regex.Pattern;

/// Recognizes loopback hosts, such as `localhost` and `127.0.0.1`. It examines only the text and
/// resolves no names, so all members get the same result.
public final class Loopback {
    private static final Pattern HOSTS =
            Pattern.compile("(?i)(.*\\.)?localhost\\.?|\\[?((::ffff:)?127(\\.\\d{1,3}){1,3}|[0:]{1,35}:0{0,3}1)]?");

    private Loopback() {}

    /// Returns whether a host name or an IP address denotes the local machine.
    public static boolean is(String host) {
        return HOSTS.matcher(host).matches();
    }
}
