package io.althing.spring.boot;

import org.springframework.core.env.Environment;

/// Builds the label of a session, which operators see as the holder of its locks.
record SessionLabel(AlthingProperties properties, Environment environment) {
    private static final int LENGTH_MAX = 256;

    String own() {
        String configured = properties.session().label();
        if (configured != null) {
            return configured;
        }
        String application = environment.getProperty("spring.application.name");
        String process = "pid " + ProcessHandle.current().pid();
        String label = application == null || application.isBlank() ? process : application + ", " + process;
        return label.substring(0, Math.min(label.length(), LENGTH_MAX));
    }
}
