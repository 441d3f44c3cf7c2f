package io.althing.protocol.redis.sentinel;

import static io.althing.feature.redis.state.command.RedisReplies.NULL_ARRAY;
import static io.althing.feature.redis.state.command.RedisReplies.array;
import static io.althing.feature.redis.state.command.RedisReplies.map;
import static io.althing.feature.redis.state.command.RedisReplies.text;

import io.althing.feature.redis.state.command.RedisWords;
import io.althing.feature.redis.state.data.CommandException;
import io.althing.feature.redis.state.data.RedisTables;
import io.althing.feature.redis.state.reply.RedisReply;
import io.althing.node.Member;
import io.althing.protocol.redis.channel.ChannelHub;
import io.althing.store.data.Bytes;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Presents the cluster as a Redis deployment with Sentinels. Each member is a Sentinel, the leader
/// is the master, and there are no replicas. Any member could serve as the master, but clients
/// expect all Sentinels to name the same one. Thread-safe.
public final class SentinelView {
    public static final Bytes SWITCH_CHANNEL = Bytes.utf8("+switch-master");

    private final Member member;
    private final ChannelHub hub;
    private final List<String> masterNames;
    private final List<RedisAddress> advertised;

    /// The port on which clients connect to this member. If no addresses are advertised, the other
    /// members are assumed to use it too.
    private volatile int ownPort;

    /// The last known master, or null if none was known yet. Written only while holding the lock on
    /// `this`.
    private volatile @Nullable RedisAddress master;

    public SentinelView(Member member, ChannelHub hub, List<String> masterNames, List<RedisAddress> advertised) {
        this.member = member;
        this.hub = hub;
        this.masterNames = masterNames;
        this.advertised = advertised;
    }

    /// Returns whether this is one of the channels on which Sentinels announce failovers. Clients
    /// subscribe to all of them, but only `+switch-master` gets messages here.
    public static boolean isNewsChannel(Bytes channel) {
        return List.of("+switch-master", "+replica-reconf-done", "+slave-reconf-done")
                .contains(channel.toString());
    }

    /// Records the local port on which a client has connected.
    public void connectedAt(int port) {
        ownPort = port;
    }

    /// Returns whether this member has had no contact with a leader for three election timeouts.
    public boolean isCutOff() {
        return member.sinceLeaderContact().toMillis() > 3 * member.status().electionTimeoutMillis();
    }

    /// Determines the current master, and notifies the subscribers if it has changed.
    public void update() {
        long leader = member.status().leaderId();
        if (leader == 0 || ownPort == 0) {
            return;
        }
        RedisAddress address = first(id -> id == leader);
        if (address != null) {
            switchTo(address);
        } else if (!advertised.isEmpty()) {
            // The leader has no advertised address for this protocol, so name the first live member that has one.
            member.health(health -> {
                if (health.leaderId() != 0 && first(health::isAlive) instanceof RedisAddress alive) {
                    switchTo(alive);
                }
            });
        }
    }

    private @Nullable RedisAddress first(Predicate<Long> isWanted) {
        return member.members().stream()
                .filter(each -> isWanted.test(each.id()))
                .flatMap(this::addressOf)
                .findFirst()
                .orElse(null);
    }

    private Stream<RedisAddress> addressOf(Member.MemberView view) {
        return advertised.isEmpty()
                ? view.clientUrls().stream()
                        .map(url -> URI.create(url).getHost())
                        .filter(Objects::nonNull)
                        .limit(1)
                        .map(host -> new RedisAddress(view.name(), host.replaceAll("[\\[\\]]", ""), ownPort))
                : advertised.stream().filter(each -> each.member().equals(view.name()));
    }

    private synchronized void switchTo(RedisAddress next) {
        RedisAddress old = master;
        master = next;
        if (old != null && !old.member().equals(next.member())) {
            for (String name : masterNames) {
                String news = name + " " + old.host() + " " + old.port() + " " + next.host() + " " + next.port();
                hub.deliver(new RedisTables.Published(SWITCH_CHANNEL, Bytes.utf8(news)), Long.MAX_VALUE);
            }
        }
    }

    /// Executes `SENTINEL`.
    public RedisReply respond(RedisWords words) {
        update();
        RedisAddress known = master;
        if (known == null || isCutOff()) {
            throw new CommandException("TRYAGAIN this member knows no leader: ask another one");
        }
        return switch (words.option(1)) {
            case "get-master-addr-by-name", "get-primary-addr-by-name" -> {
                words.requireForSubcommand(3);
                yield masterNames.contains(words.text(2))
                        ? array(text(known.host()), text(Integer.toString(known.port())))
                        : NULL_ARRAY;
            }
            case "masters", "primaries" -> array(masterNames.stream().map(name -> describe(name, known, "master")));
            case "master", "primary" -> describe(masterName(words), known, "master");
            case "replicas", "slaves" -> {
                masterName(words);
                yield array();
            }
            case "sentinels" -> {
                masterName(words);
                yield array(others().map(each -> describe(each.member(), each, "sentinel")));
            }
            default -> throw words.unknownSubcommand("GET-MASTER-ADDR-BY-NAME, MASTER(S), REPLICAS and SENTINELS");
        };
    }

    private Stream<RedisAddress> others() {
        long self = member.status().memberId();
        return member.members().stream().filter(each -> each.id() != self).flatMap(this::addressOf);
    }

    private String masterName(RedisWords words) {
        words.requireForSubcommand(3);
        if (!masterNames.contains(words.text(2))) {
            throw new CommandException("ERR No such master with that name: add it to --redis-master-names");
        }
        return words.text(2);
    }

    private RedisReply describe(String name, RedisAddress address, String flags) {
        long voters =
                member.members().stream().filter(each -> !each.isLearner()).count();
        return map(Stream.of(
                        List.of("name", name),
                        List.of("ip", address.host()),
                        List.of("port", address.port()),
                        List.of("flags", flags),
                        List.of("role-reported", flags),
                        List.of("num-slaves", 0),
                        List.of("num-other-sentinels", others().count()),
                        List.of("quorum", voters / 2 + 1))
                .flatMap(List::stream)
                .map(each -> text(each.toString())));
    }
}
