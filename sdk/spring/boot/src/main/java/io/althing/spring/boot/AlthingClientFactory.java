package io.althing.spring.boot;

import io.althing.client.Althing;
import io.althing.client.AlthingOptions;
import io.althing.client.Tls;
import io.althing.client.coordination.SessionOptions;
import io.althing.client.error.AlthingException;
import io.althing.client.error.AuthenticationException;
import io.althing.client.error.UnavailableException;
import io.althing.client.kv.Bytes;
import io.althing.client.kv.Get;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.StandardEnvironment;

/// Creates the client from the configuration. Errors name the property that is wrong.
public final class AlthingClientFactory {
    private final AlthingProperties properties;
    private final AlthingConnectionDetails details;
    private final SessionLabel sessionLabel;
    private final ObjectProvider<SslBundles> bundles;

    AlthingClientFactory(
            AlthingProperties properties,
            AlthingConnectionDetails details,
            SessionLabel sessionLabel,
            ObjectProvider<SslBundles> bundles) {
        this.properties = properties;
        this.details = details;
        this.sessionLabel = sessionLabel;
        this.bundles = bundles;
    }

    /// Creates a client that can be used before the application context exists, such as for
    /// importing configuration. It connects on its first request.
    public static Althing beforeContext(AlthingProperties properties) {
        if (properties.ssl().bundle() != null) {
            throw new InvalidConfigurationPropertyValueException(
                    "althing.ssl.bundle",
                    properties.ssl().bundle(),
                    "Imported configuration is read before there are SSL bundles: use althing.ssl.authorities");
        }
        AlthingClientFactory factory = new AlthingClientFactory(
                properties,
                new PropertiesConnectionDetails(properties),
                new SessionLabel(properties, new StandardEnvironment()),
                new ObjectProvider<>() {});
        return factory.open(factory.options());
    }

    Althing connect(List<AlthingOptionsCustomizer> customizers) {
        AlthingOptions options = options();
        for (AlthingOptionsCustomizer each : customizers) {
            options = each.customize(options);
        }
        Althing althing = open(options);
        if (properties.failFast()) {
            checkReachable(althing);
        }
        return althing;
    }

    private Althing open(AlthingOptions options) {
        try {
            return Althing.connect(details.endpoints(), options.lazily());
        } catch (IllegalArgumentException e) {
            throw wrong("endpoints", details.endpoints(), e);
        } catch (UncheckedIOException e) {
            throw wrong("ssl", properties.ssl(), e);
        }
    }

    private static InvalidConfigurationPropertyValueException wrong(
            String property, Object value, RuntimeException why) {
        return new InvalidConfigurationPropertyValueException(
                "althing." + property, value, String.valueOf(why.getMessage()), why);
    }

    private AlthingOptions options() {
        AlthingOptions options = AlthingOptions.defaults()
                .timeout(properties.timeout())
                .attemptTimeout(properties.attemptTimeout())
                .answerBytesMax(Math.toIntExact(properties.maxAnswerSize().toBytes()))
                .session(session())
                .tls(tls());
        String username = details.username();
        String password = details.password();
        if (username != null && password != null) {
            options = options.login(username, password);
        }
        return properties.allowPlaintextLogin() ? options.allowPlaintextLogin() : options;
    }

    private SessionOptions session() {
        var options = new SessionOptions(
                properties.session().ttl(), properties.session().lockDelay(), sessionLabel.own());
        return options.application(
                sessionLabel.environment().getProperty("spring.application.name", options.application()));
    }

    private Tls tls() {
        AlthingProperties.Ssl ssl = properties.ssl();
        SslBundle bundle = bundle();
        Tls tls;
        if (bundle != null) {
            tls = Tls.managedBy(
                    List.of(bundle.getManagers().getKeyManagers()),
                    List.of(bundle.getManagers().getTrustManagers()));
        } else {
            tls = ssl.authorities() == null ? Tls.system() : Tls.trusting(ssl.authorities());
            if (ssl.certificate() != null && ssl.key() != null) {
                tls = tls.withCertificate(ssl.certificate(), ssl.key());
            }
        }
        return ssl.hostName() == null ? tls : tls.expectHostName(ssl.hostName());
    }

    private @Nullable SslBundle bundle() {
        SslBundle given = details.sslBundle();
        String name = properties.ssl().bundle();
        return given != null || name == null ? given : bundles.getObject().getBundle(name);
    }

    /// Checks that a member responds. An error response is enough, because the user may have no
    /// permissions.
    private void checkReachable(Althing althing) {
        Get nothing = Get.key(Bytes.of("\0")).countOnly().allowStale();
        try {
            althing.kv()
                    .withTimeout(properties.startTimeout())
                    .get(nothing)
                    .await(properties.startTimeout().multipliedBy(2));
        } catch (UnavailableException | AuthenticationException e) {
            althing.close();
            throw e;
        } catch (TimeoutException e) {
            althing.close();
            throw new UnavailableException("no response within " + properties.startTimeout(), e);
        } catch (AlthingException e) {
            // A member responded.
        }
    }
}
