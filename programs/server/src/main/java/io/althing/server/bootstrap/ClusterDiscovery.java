package io.althing.server.bootstrap;

import io.althing.client.Althing;
import io.althing.client.error.AlthingException;
import io.althing.client.error.OverloadedException;
import io.althing.client.error.UnavailableException;
import io.althing.client.error.UnknownOutcomeException;
import io.althing.client.kv.Get;
import io.althing.client.kv.KeyValue;
import io.althing.client.kv.Kv;
import io.althing.client.rpc.Answer;
import io.althing.node.MemberIds;
import io.althing.node.MemberStartException;
import io.althing.node.environment.Peer;
import io.althing.server.config.ClusterDiscoveryOptions;
import io.althing.server.config.ServerConfig;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Lets the initial members of a new cluster find each other by registering in another, existing
/// cluster.
///
/// The keys are those of etcd's discovery protocol: one key holds the size of the new cluster, and
/// each member writes one key. If the size is 3, the first three members that register form the new
/// cluster.
final class ClusterDiscovery {
    private static final System.Logger LOG = System.getLogger(ClusterDiscovery.class.getName());
    private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ClusterDiscoveryOptions options;
    private final Kv kv;
    private final String sizeKey;
    private final String members;

    private ClusterDiscovery(ClusterDiscoveryOptions options, Kv kv) {
        this.options = options;
        this.kv = kv;
        String place = "/_etcd/registry/" + options.token();
        this.sizeKey = place + "/_config/size";
        this.members = place + "/members/";
    }

    /// Registers a member and waits until all initial members have registered.
    ///
    /// @return peer URLs by member name
    static Map<String, List<String>> initialMembers(ServerConfig config, ClusterDiscoveryOptions options)
            throws MemberStartException {
        try (Althing althing = Althing.connect(options.endpoints(), options.client())) {
            return new ClusterDiscovery(options, althing.kv()).join(config);
        } catch (IllegalArgumentException | UncheckedIOException | AlthingException e) {
            throw new MemberStartException("--discovery-endpoints " + options.endpoints() + ": " + e.getMessage(), e);
        }
    }

    private Map<String, List<String>> join(ServerConfig config) throws MemberStartException {
        int size = size();
        String own = members
                + Long.toHexString(MemberIds.initialMember(config.urls().advertisePeer(), options.token())
                        .value());
        List<KeyValue> present = present();
        if (isAmong(own, present) || present.size() < size) {
            String urls = config.urls().advertisePeer().stream()
                    .map(url -> config.name() + "=" + url)
                    .collect(Collectors.joining(","));
            retry(() -> kv.put(own, urls));
            present = present();
        }
        for (int before = 0; present.size() < size; present = present()) {
            if (present.size() != before) {
                before = present.size();
                LOG.log(System.Logger.Level.INFO, "event=discovery registered={0} of={1}", before, size);
            }
            LockSupport.parkNanos(AGAIN_NANOS);
        }
        List<KeyValue> initialMembers = present.subList(0, size);
        if (!isAmong(own, initialMembers)) {
            throw new MemberStartException(
                    "all " + size + " initial members of the cluster with --discovery-token " + options.token()
                            + " have registered: add this member with `ctl member add`, or use another token");
        }
        return urls(initialMembers);
    }

    private int size() throws MemberStartException {
        String size = retry(() -> kv.get(sizeKey))
                .map(found -> found.value().utf8().strip())
                .orElse("");
        if (!size.matches("[1-7]")) {
            throw new MemberStartException(
                    "the cluster at --discovery-endpoints has no valid cluster size (1 to 7) for this "
                            + "--discovery-token; set it there: etcdctl put " + sizeKey + " 3");
        }
        return Integer.parseInt(size);
    }

    private List<KeyValue> present() {
        return retry(() -> kv.get(Get.prefix(members))).entries().stream()
                .sorted(Comparator.comparingLong(KeyValue::createRevision))
                .toList();
    }

    private static boolean isAmong(String key, List<KeyValue> members) {
        return members.stream().anyMatch(each -> each.key().utf8().equals(key));
    }

    /// Returns the peer URLs by member name. The value of each registered key has the format of
    /// `--initial-cluster` for one member.
    private static Map<String, List<String>> urls(List<KeyValue> initialMembers) throws MemberStartException {
        Map<String, List<String>> urls = new TreeMap<>();
        for (KeyValue member : initialMembers) {
            for (String part : member.value().utf8().strip().split(",")) {
                int equals = part.indexOf('=');
                try {
                    String url = part.substring(equals + 1);
                    Peer.Endpoint.of(url);
                    urls.computeIfAbsent(part.substring(0, Math.max(equals, 0)), any -> new ArrayList<>())
                            .add(url);
                } catch (IllegalArgumentException e) {
                    throw new MemberStartException(
                            member.key() + " has the value " + member.value() + ", not name=url", e);
                }
            }
        }
        if (urls.size() != initialMembers.size()) {
            throw new MemberStartException("two initial members have the same name: "
                    + initialMembers.stream().map(KeyValue::value).toList());
        }
        return urls;
    }

    /// Repeats a request until the discovery cluster answers it. That cluster may start later than
    /// this member, or may have no leader for a while.
    private static <T> T retry(Supplier<Answer<T>> request) {
        while (true) {
            try {
                return request.get().await();
            } catch (UnavailableException | OverloadedException | UnknownOutcomeException e) {
                LOG.log(System.Logger.Level.WARNING, "event=discovery_unavailable reason=\"{0}\"", e.getMessage());
                LockSupport.parkNanos(AGAIN_NANOS);
            }
        }
    }
}
