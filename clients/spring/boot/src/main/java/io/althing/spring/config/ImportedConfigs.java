package io.althing.spring.config;

import io.althing.client.Althing;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigView;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.UnavailableException;
import io.althing.spring.boot.AlthingProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/// The imported configuration of an application. It exists before the application's beans, so it
/// has a client of its own. A change binds the beans again that it concerns; if one of them refuses
/// it, the old values stay, and the cluster is told.
final class ImportedConfigs implements ApplicationListener<ApplicationContextEvent> {
    private final Althing althing;
    private final AlthingProperties properties;

    // Guarded by this, as all changes of values.
    private final Set<String> changedBeforeStart = new HashSet<>();
    private @Nullable PropertiesRebinder rebinder;

    private volatile @Nullable ApplicationContext context;

    ImportedConfigs(Althing althing, AlthingProperties properties) {
        this.althing = althing;
        this.properties = properties;
    }

    /// Reads a namespace in one environment, and keeps it up to date.
    LivePropertySource follow(AlthingConfigDataResource resource, String environment) {
        AlthingProperties.Config config = properties.config();
        ConfigName name = new ConfigName(
                config.organisation(), resource.application(), environment, config.cluster(), resource.namespace());
        LivePropertySource source = new LivePropertySource(name);
        ConfigView<Map<String, Object>> view =
                althing.configs().subscribe(name, file -> accept(source, read(file)), options(config));
        try {
            view.started().await(properties.startTimeout());
            view.get();
        } catch (NotFoundException e) {
            // It may be released later.
        } catch (TimeoutException | UnavailableException e) {
            if (!resource.mayBeMissing()) {
                althing.close();
                throw new UnavailableException(
                        "the configuration " + name + " was not received within " + properties.startTimeout(), e);
            }
        }
        view.onChange(change -> {
            ApplicationContext running = context;
            if (change.before() != null && running != null) {
                Set<String> keys = difference(change.before(), change.now());
                running.publishEvent(new AlthingConfigChanged(name, keys, change.release()));
            }
        });
        return source;
    }

    private ConfigOptions options(AlthingProperties.Config config) {
        ConfigOptions options = ConfigOptions.defaults()
                .zone(config.zone())
                .labels(config.labels().toArray(String[]::new));
        if (config.client() != null) {
            options = options.client(config.client());
        }
        if (config.snapshots() != null) {
            String secret = config.snapshotSecret() != null ? config.snapshotSecret() : properties.password();
            options = options.snapshots(config.snapshots(), Objects.requireNonNullElse(secret, ""));
        }
        return options;
    }

    /// The documents of a file are merged, so one that is meant for a profile would apply to all.
    private static Map<String, Object> read(ConfigFile file) throws IOException {
        Map<String, Object> values = values(file);
        if (values.keySet().stream().anyMatch(key -> key.startsWith("spring.config.activate."))) {
            throw new IllegalArgumentException(
                    "the file has spring.config.activate: give the values of each profile an environment of its own");
        }
        return values;
    }

    private static Map<String, Object> values(ConfigFile file) throws IOException {
        return switch (file.format()) {
            case PROPERTIES -> new TreeMap<>(file.items());
            // JSON is YAML, too.
            case YAML, JSON -> {
                Map<String, Object> values = new TreeMap<>();
                ByteArrayResource text = new ByteArrayResource(file.text().getBytes(StandardCharsets.UTF_8));
                for (PropertySource<?> each : new YamlPropertySourceLoader().load("file", text)) {
                    EnumerablePropertySource<?> document = (EnumerablePropertySource<?>) each;
                    for (String key : document.getPropertyNames()) {
                        values.put(key, Objects.requireNonNullElse(document.getProperty(key), ""));
                    }
                }
                yield values;
            }
            case TOML, XML, HTML, TEXT ->
                throw new IllegalArgumentException(
                        "spring.config.import needs properties, YAML or JSON, not " + file.format());
        };
    }

    /// Makes the values visible, or leaves everything as it was.
    private synchronized Map<String, Object> accept(LivePropertySource source, Map<String, Object> values) {
        Map<String, Object> before = source.replace(values);
        Set<String> changed = difference(before, values);
        PropertiesRebinder running = rebinder;
        if (running == null) {
            changedBeforeStart.addAll(changed);
            return values;
        }
        try {
            running.rebind(changed);
        } catch (RuntimeException e) {
            source.replace(before);
            running.rebind(changed);
            throw e;
        }
        return values;
    }

    private static Set<String> difference(Map<String, Object> before, Map<String, Object> now) {
        Set<String> keys = new HashSet<>(before.keySet());
        keys.addAll(now.keySet());
        keys.removeIf(each -> Objects.equals(before.get(each), now.get(each)));
        return keys;
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (event instanceof ContextRefreshedEvent && context == null) {
            start(event.getApplicationContext());
        } else if (event instanceof ContextClosedEvent
                && event.getApplicationContext().equals(context)) {
            althing.close();
        }
    }

    private synchronized void start(ApplicationContext started) {
        context = started;
        rebinder = new PropertiesRebinder(started);
        rebinder.rebind(changedBeforeStart);
        changedBeforeStart.clear();
    }
}
