package io.althing.spring.config;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.althing.client.Althing;
import io.althing.client.config.ConfigFile;
import io.althing.client.config.ConfigName;
import io.althing.client.config.ConfigOptions;
import io.althing.client.config.ConfigView;
import io.althing.client.config.ItemChanges;
import io.althing.client.error.NotFoundException;
import io.althing.client.error.UnavailableException;
import io.althing.spring.boot.AlthingProperties;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;

/// Keeps an application's imported configuration up to date. It is created before the application's
/// beans, so it has its own client. A change rebinds the affected beans. If a bean rejects the
/// change, the old values stay in use and the failure is reported to the cluster.
final class ImportedConfigs implements ApplicationListener<ApplicationEvent> {
    /// The class name of the event that Spring Cloud publishes after it has reloaded all
    /// configuration.
    private static final String ENVIRONMENT_CHANGE =
            "org.springframework.cloud.context.environment.EnvironmentChangeEvent";

    private final Althing althing;
    private final AlthingProperties properties;

    // This object's monitor guards these fields and all changes of values.
    @GuardedBy("this")
    private final Set<String> changedBeforeStart = new HashSet<>();

    @GuardedBy("this")
    private @Nullable PropertiesRebinder rebinder;

    @GuardedBy("this")
    private boolean isStarted;

    private final List<LivePropertySource> sources = new CopyOnWriteArrayList<>();
    private volatile @Nullable ConfigurableApplicationContext context;

    ImportedConfigs(Althing althing, AlthingProperties properties) {
        this.althing = althing;
        this.properties = properties;
    }

    /// Reads a namespace in one environment, and keeps it up to date.
    LivePropertySource follow(AlthingConfigDataResource resource, String environment) {
        AlthingProperties.Config config = properties.config();
        ConfigName name = new ConfigName(
                config.organisation(), resource.application(), environment, config.cluster(), resource.namespace());
        LivePropertySource source = new LivePropertySource(name, this);
        sources.add(source);
        ConfigView<Map<String, Object>> view =
                althing.configs().subscribe(name, file -> accept(source, read(file)), options(config));
        try {
            view.started().await(properties.startTimeout());
            view.get();
        } catch (NotFoundException e) {
            // The file does not exist yet, but it may be released later.
        } catch (TimeoutException | UnavailableException e) {
            if (!resource.mayBeMissing()) {
                althing.close();
                throw new UnavailableException(
                        "the configuration " + name + " was not received within " + properties.startTimeout(), e);
            }
        }
        AtomicReference<Map<String, Object>> told = new AtomicReference<>(source.values());
        view.onChange(change -> {
            var items = ItemChanges.between(told.getAndSet(change.now()), change.now());
            ApplicationContext running = startedContext();
            if (running != null && (change.before() != null || !items.isEmpty())) {
                running.publishEvent(new AlthingConfigChanged(name, items, change.release()));
            }
        });
        return source;
    }

    private synchronized @Nullable ApplicationContext startedContext() {
        return isStarted ? context : null;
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

    /// Parses a file. It rejects `spring.config.activate`, because the documents of a file are
    /// merged, so a document for one profile would apply to all.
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
            case PROPERTIES, JSON -> new TreeMap<>(file.items());
            // Use Spring's loader, so that the file is read like a local YAML file.
            case YAML -> {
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

    /// Applies new values to the property source and the beans. If a bean rejects them, restores
    /// the old values and throws.
    private synchronized Map<String, Object> accept(LivePropertySource source, Map<String, Object> values) {
        Map<String, Object> before = source.replace(values);
        Set<String> changed = ItemChanges.between(before, values).keySet();
        PropertiesRebinder running = rebinder;
        if (running == null) {
            return values;
        }
        if (!isStarted) {
            changedBeforeStart.addAll(changed);
            return values;
        }
        try {
            running.rebind(changed);
        } catch (Throwable e) {
            source.replace(before);
            running.rebind(changed);
            throw e;
        }
        return values;
    }

    /// Connects this object to the application context. Call it before the context creates its
    /// beans.
    synchronized void attach(ConfigurableApplicationContext starting, LiveProperties live) {
        context = starting;
        rebinder = new PropertiesRebinder(starting, live);
        isStarted = false;
        starting.addApplicationListener(this);
    }

    /// Handles lifecycle events. Refresh and close events of child contexts also arrive here, and
    /// are ignored.
    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ContextRefreshedEvent && event.getSource().equals(context)) {
            start();
        } else if (event instanceof ContextClosedEvent && event.getSource().equals(context)) {
            close();
        } else if (event instanceof ApplicationFailedEvent) {
            close();
        } else if (event.getClass().getName().equals(ENVIRONMENT_CHANGE)) {
            restoreSources();
        }
    }

    private synchronized void start() {
        isStarted = true;
        Objects.requireNonNull(rebinder).rebind(changedBeforeStart);
        changedBeforeStart.clear();
    }

    /// Puts this object's property sources back after `/actuator/refresh`. That endpoint imports
    /// everything again with a new client, which is not connected to the beans.
    private void restoreSources() {
        MutablePropertySources all =
                Objects.requireNonNull(context).getEnvironment().getPropertySources();
        for (LivePropertySource own : sources) {
            if (all.get(own.getName()) instanceof LivePropertySource other && !equals(other.owner())) {
                all.replace(own.getName(), own);
                other.owner().close();
            }
        }
    }

    void close() {
        althing.close();
    }
}
