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
import io.althing.platform.address.AdvertisedPort;
import io.althing.platform.endpoint.ClientRoute;
import io.althing.platform.endpoint.ServerAddress;
import io.althing.protocol.redis.channel.ChannelHub;
import io.althing.store.data.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Presents the cluster as a Redis deployment with Sentinels. Each member is a Sentinel, the leader
/// is the master, and there are no replicas. Any member could serve as the master, but clients
/// expect all Sentinels to name the same one. Thread-safe.
public final class SentinelView {
    public static final Bytes SWITCH_CHANNEL = Bytes.utf8("+switch-master");

    private final Member member;
    private final ChannelHub hub;
    private final List<String> masterNames;
    private final AdvertisedPort port;

    /// The id of the last known master, or 0 if none was known yet. Written only while holding the
    /// lock on `this`.
    private volatile long master;

    public SentinelView(Member member, ChannelHub hub, List<String> masterNames, AdvertisedPort port) {
        this.member = member;
        this.hub = hub;
        this.masterNames = masterNames;
        this.port = port;
    }

    /// Returns whether this is one of the channels on which Sentinels announce failovers. Clients
    /// subscribe to all of them, but only `+switch-master` gets messages here.
    public static boolean isNewsChannel(Bytes channel) {
        return List.of("+switch-master", "+replica-reconf-done", "+slave-reconf-done")
                .contains(channel.toString());
    }

    /// Returns whether this member has had no contact with a leader for three election timeouts.
    public boolean isCutOff() {
        return member.sinceLeaderContact().toMillis() > 3 * member.status().electionTimeoutMillis();
    }

    /// Determines the current master, and notifies the subscribers if it has changed.
    public void update() {
        long leader = member.status().leaderId();
        if (leader == 0 || leader == master) {
            return;
        }
        if (first(id -> id == leader) != 0) {
            switchTo(leader);
        } else {
            // The leader does not serve this protocol, so name the first live member that does.
            member.health(health -> {
                long alive = first(health::isAlive);
                if (health.leaderId() == member.status().leaderId() && alive != 0 && master != health.leaderId()) {
                    switchTo(alive);
                }
            });
        }
    }

    /// Returns the id of the first wanted member that has an address, or 0.
    private long first(LongPredicate isWanted) {
        return member.members().stream()
                .filter(each -> isWanted.test(each.id()))
                .filter(each -> port.of(each, ClientRoute.ANY).isPresent())
                .mapToLong(Member.MemberView::id)
                .findFirst()
                .orElse(0);
    }

    /// Notifies the subscribers. The payload has the ids of both members, because each subscriber
    /// can need other addresses: see [#switchMessage].
    private synchronized void switchTo(long next) {
        long old = master;
        master = next;
        if (old != 0 && old != next) {
            for (String name : masterNames) {
                String news = name + " " + old + " " + next;
                hub.deliver(new RedisTables.Published(SWITCH_CHANNEL, Bytes.utf8(news)), Long.MAX_VALUE);
            }
        }
    }

    /// Converts the payload of this member's own notification into the message for one subscriber.
    public Bytes switchMessage(Bytes payload, ClientRoute route) {
        String[] parts = payload.toString().split(" ", -1);
        return Bytes.utf8(Stream.of(parts[1], parts[2])
                .flatMap(id -> addressOf(Long.parseLong(id), route).stream())
                .map(address -> " " + address.host() + " " + address.port())
                .collect(Collectors.joining("", parts[0], "")));
    }

    /// Returns the address of the master for a client. Every member can serve as the master, so a
    /// client that cannot reach the leader gets this member.
    private Optional<ServerAddress> addressOf(long id, ClientRoute route) {
        return member.members().stream()
                .filter(each -> each.id() == id)
                .flatMap(each -> port.of(each, route).stream())
                .findFirst()
                .or(() -> port.own(route));
    }

    /// Executes `SENTINEL`.
    public RedisReply respond(RedisWords words, ClientRoute route) {
        update();
        if (member.status().leaderId() == 0 && master == 0 || isCutOff()) {
            throw new CommandException("TRYAGAIN this member knows no leader: ask another one");
        }
        ServerAddress known = addressOf(master, route)
                .orElseThrow(() -> new CommandException(
                        "ERR this member knows no address at which this client can reach it: set --advertise"));
        Map<ServerAddress, String> others = others(route);
        return switch (words.option(1)) {
            case "get-master-addr-by-name", "get-primary-addr-by-name" -> {
                words.requireForSubcommand(3);
                yield masterNames.contains(words.text(2))
                        ? array(text(known.host()), text(Integer.toString(known.port())))
                        : NULL_ARRAY;
            }
            case "masters", "primaries" ->
                array(masterNames.stream().map(name -> describe(name, known, "master", others.size())));
            case "master", "primary" -> describe(masterName(words), known, "master", others.size());
            case "replicas", "slaves" -> {
                masterName(words);
                yield array();
            }
            case "sentinels" -> {
                masterName(words);
                yield array(others.entrySet().stream()
                        .map(each -> describe(each.getValue(), each.getKey(), "sentinel", others.size())));
            }
            default -> throw words.unknownSubcommand("GET-MASTER-ADDR-BY-NAME, MASTER(S), REPLICAS and SENTINELS");
        };
    }

    /// Returns the names of the other members by their addresses. Members behind the same load
    /// balancer as this one are left out.
    private Map<ServerAddress, String> others(ClientRoute route) {
        long self = member.status().memberId();
        var all = new LinkedHashMap<ServerAddress, String>();
        member.members().stream()
                .filter(each -> each.id() != self)
                .forEach(each -> port.of(each, route).ifPresent(address -> all.putIfAbsent(address, each.name())));
        port.own(route).ifPresent(all::remove);
        return all;
    }

    private String masterName(RedisWords words) {
        words.requireForSubcommand(3);
        if (!masterNames.contains(words.text(2))) {
            throw new CommandException("ERR No such master with that name: add it to --redis-master-names");
        }
        return words.text(2);
    }

    private RedisReply describe(String name, ServerAddress address, String flags, int otherSentinels) {
        long voters =
                member.members().stream().filter(each -> !each.isLearner()).count();
        return map(Stream.of(
                        List.of("name", name),
                        List.of("ip", address.host()),
                        List.of("port", address.port()),
                        List.of("flags", flags),
                        List.of("role-reported", flags),
                        List.of("num-slaves", 0),
                        List.of("num-other-sentinels", otherSentinels),
                        List.of("quorum", voters / 2 + 1))
                .flatMap(List::stream)
                .map(each -> text(each.toString())));
    }
}
