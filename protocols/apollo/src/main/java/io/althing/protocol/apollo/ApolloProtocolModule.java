package io.althing.protocol.apollo;

import io.althing.platform.Protocol;
import io.althing.platform.ProtocolContext;
import io.althing.platform.ProtocolModule;
import io.althing.platform.address.AddressSettings;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.platform.settings.ListenUrl;
import io.althing.platform.settings.ProtocolPort;
import io.althing.platform.settings.ProtocolSetting;
import io.althing.platform.settings.ProtocolSettings;
import io.althing.platform.team.TeamNames;
import io.althing.protocol.apollo.client.ServiceRoutes.Address;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Declares the name, the settings and the port of the Apollo protocol, and starts the protocol.
public final class ApolloProtocolModule implements ProtocolModule {
    static final ProtocolSetting<List<ListenUrl>> LISTEN_URLS =
            ProtocolSetting.tcp("listen-urls", 8080, "where Apollo's clients connect");
    static final ProtocolSetting<List<Address>> SERVICE_ADDRESSES = new ProtocolSetting<>(
            "service-addresses",
            "",
            "[NAME=]host:port of all members for all clients, comma-separated, in place of --advertise",
            ApolloProtocolModule::parseAddresses);
    static final ProtocolSetting<String> ORGANISATION = new ProtocolSetting<>(
            "organisation",
            "default",
            "organisation whose configuration Apollo's clients use",
            ApolloProtocolModule::parseName);
    static final ProtocolSetting<String> ENVIRONMENT = new ProtocolSetting<>(
            "environment", "default", "environment of clients whose URL names none", ApolloProtocolModule::parseName);
    static final ProtocolSetting<Duration> NOTIFICATION_TIMEOUT = ProtocolSetting.duration(
            "notification-timeout",
            "1m",
            Duration.ofMillis(1),
            "how long a request for notifications waits; clients give up after 90s");

    @Override
    public String name() {
        return "apollo";
    }

    @Override
    public List<ProtocolSetting<?>> settings() {
        return List.of(LISTEN_URLS, SERVICE_ADDRESSES, ORGANISATION, ENVIRONMENT, NOTIFICATION_TIMEOUT);
    }

    @Override
    public List<ProtocolPort> ports() {
        return List.of(ProtocolPort.of(LISTEN_URLS)
                .withHint("apollo.meta=", "http://", ",")
                .withVariable("APOLLO_META", "http://", ",")
                .withMemberAddresses(SERVICE_ADDRESSES));
    }

    @Override
    public TeamNames teamNames() {
        return TeamNames.of("Set apollo.meta to http://HOST:PORT/{team}. The application APP signs with the access"
                + " key of the user {team}-APP.");
    }

    @Override
    public Protocol start(ProtocolContext context, ProtocolSettings settings) {
        return new ApolloProtocol(context, settings);
    }

    private static List<Address> parseAddresses(String value) {
        return value.isEmpty()
                ? List.of()
                : Stream.of(value.split(",", -1))
                        .map(ApolloProtocolModule::parseAddress)
                        .toList();
    }

    private static Address parseAddress(String value) {
        int equals = value.indexOf('=');
        ServerAddress address = AddressSettings.hostAndPort(value.substring(equals + 1));
        if (equals == 0 || address == null) {
            throw new IllegalArgumentException("has \"" + value + "\" where host:port or NAME=host:port is expected");
        }
        return new Address(value.substring(0, Math.max(0, equals)), address);
    }

    private static String parseName(String value) {
        if (!value.matches("[a-zA-Z0-9._-]{1,64}")) {
            throw new IllegalArgumentException(
                    "must be 1 to 64 letters, digits, dots, hyphens and underscores, not \"" + value + "\"");
        }
        return value;
    }
}
