package io.althing.build.release;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;

/// Links the Java runtime of an archive.
///
/// @param jdk a JDK 25 for the platform. For another platform than that of this machine, it must have
///     the folder `jmods`, because its own `jlink` cannot run here
record JavaRuntime(Programs programs, Platform platform, Path jdk) {
    /// All of Java SE is included, because plugins, tasks and pods run their own code on this runtime.
    /// `jdk.jcmd` and `jdk.jfr` have the programs that the docs use to examine a member.
    private static final String MODULES = "java.se,jdk.charsets,jdk.crypto.cryptoki,jdk.httpserver,jdk.jcmd,jdk.jfr,"
            + "jdk.management,jdk.management.agent,jdk.management.jfr,jdk.naming.dns,jdk.net,jdk.security.auth,"
            + "jdk.security.jgss,jdk.unsupported,jdk.zipfs";

    /// Creates the runtime in a new folder.
    ///
    /// @param authorities a folder with the certificates that the runtime trusts
    void link(Path folder, Path authorities) throws IOException {
        link(folder);
        Path trusted = folder.resolve("lib/security/cacerts");
        Files.deleteIfExists(trusted);
        Files.write(trusted, TrustStore.of(authorities));
    }

    /// Creates the runtime in a new folder. It trusts the same certificates as its JDK.
    void link(Path folder) throws IOException {
        List<Object> command = new ArrayList<>();
        if (platform.isThisMachine()) {
            command.add(jdk.resolve("bin/jlink"));
        } else {
            command.add(Path.of(System.getProperty("java.home"), "bin", "jlink"));
            command.add("--module-path=" + jdk.resolve("jmods"));
        }
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "--add-modules=" + MODULES));
        // Unpacking an archive takes time for each byte that it writes, and the compression saves 40 MB.
        command.addAll(List.of("--compress=zip-6", "--no-header-files", "--no-man-pages", "--output=" + folder));
        programs.run(command.toArray());
        if (platform.isThisMachine()) {
            // The archive of the JDK's classes shortens each start until the ahead-of-time cache exists.
            // Only the runtime itself can write it.
            Path java = folder.resolve("bin/java");
            programs.run(java, "-Xshare:dump", "-Xmx128m", "-XX:+UseG1GC", "-XX:+UseCompactObjectHeaders");
        }
    }

    /// Fails if no runtime can be linked from the JDK.
    void check() throws IOException {
        if (!fact("JAVA_VERSION").matches("25\\b.*") || !fact("OS_ARCH").equals(platform.processor)) {
            throw new IOException(jdk + " is not a JDK 25 for " + platform.id() + ".");
        }
        if (!platform.isThisMachine() && !Files.isDirectory(jdk.resolve("jmods"))) {
            throw new IOException(jdk + " has no folder jmods. Add it, or use a JDK that has it, such as Zulu.");
        }
    }

    /// Returns a value from the JDK's file `release`, such as that of `IMPLEMENTOR`.
    String fact(String name) throws IOException {
        Properties facts = new Properties();
        try (Reader reader = Files.newBufferedReader(jdk.resolve("release"))) {
            facts.load(reader);
        }
        return facts.getProperty(name, "").replace("\"", "");
    }
}
