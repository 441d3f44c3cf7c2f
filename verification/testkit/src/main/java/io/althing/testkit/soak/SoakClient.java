package io.althing.testkit.soak;

import java.util.Locale;

/// Uses one protocol with its usual client library during a soak test.
///
/// An implementation is in the protocol's folder `src/integration`, where the library is on the
/// class path. The soak test finds it by its name, which must end with `SoakClient`. It needs a
/// public constructor without parameters.
public interface SoakClient {
    /// Connects, sends requests with [SoakSession#rounds], and disconnects. The soak test calls
    /// this method again and again.
    ///
    /// All data that a session creates must be deleted, or must expire within a minute. Otherwise
    /// the test reports the data as a leak.
    void run(SoakSession session) throws Exception;

    /// Returns the name of a client in reports: `redis` for the class `RedisSoakClient`.
    static String nameOf(String className) {
        return className.replaceAll(".*\\.|SoakClient$", "").toLowerCase(Locale.ROOT);
    }
}
