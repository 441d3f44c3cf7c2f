package io.althing.spring.boot;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.context.event.ApplicationStartingEvent;
import org.springframework.context.ApplicationListener;

/// Fails the startup on an unsupported version of Spring Boot. Such a version would silently ignore
/// conditions that it does not know, or skip beans whose classes have moved.
final class BootVersionCheck implements ApplicationListener<ApplicationStartingEvent> {
    private static final Pattern VERSION = Pattern.compile("(\\d+)\\.(\\d+).*");

    @Override
    public void onApplicationEvent(ApplicationStartingEvent event) {
        check(SpringBootVersion.getVersion());
    }

    static void check(@Nullable String version) {
        Matcher numbers = VERSION.matcher(String.valueOf(version));
        if (!numbers.matches()) {
            return;
        }
        int major = Integer.parseInt(numbers.group(1));
        if (major != 4 && (major != 3 || Integer.parseInt(numbers.group(2)) < 5)) {
            throw new IllegalStateException("Althing's starter needs Spring Boot 3.5 or 4, but this application has "
                    + version + ". Change the version of Spring Boot, or depend on io.althing:althing-client"
                    + " instead of the starter.");
        }
    }
}
