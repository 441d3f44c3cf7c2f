package io.althing.acceptance.differential;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.althing.acceptance.EtcdProcess;
import io.althing.testkit.TestCluster;
import io.etcd.jetcd.api.AlarmResponse;
import io.etcd.jetcd.api.AuthDisableResponse;
import io.etcd.jetcd.api.AuthEnableResponse;
import io.etcd.jetcd.api.AuthenticateRequest;
import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseTimeToLiveRequest;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// A real etcd and a member of Althing, both empty at first, that receive the same requests in the
/// same order.
final class ComparedServers implements AutoCloseable {
    /// Althing validates a token first, etcd the request itself.
    private static final String TOO_MANY_LOGINS = "RESOURCE_EXHAUSTED: etcdserver: too many requests";
    private static final String INVALID_TOKEN = "UNAUTHENTICATED: etcdserver: invalid auth token";
    private static final Set<Object> FOR_STRANGERS = Set.of(
            INVALID_TOKEN,
            "INVALID_ARGUMENT: etcdserver: user name is empty",
            "PERMISSION_DENIED: etcdserver: permission denied");
    private static final Set<Object> OF_OPERATIONS = Set.of(
            "NOT_FOUND: etcdserver: requested lease not found",
            "INVALID_ARGUMENT: etcdserver: key not found",
            "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted",
            "OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
    private static final Set<Object> OF_ALARMS = Set.of(
            "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded", "DATA_LOSS: etcdserver: corrupt cluster");
    private static final Set<Class<?>> OPEN_IN_OLD = Set.of(
            LeaseGrantRequest.class, LeaseRevokeRequest.class, LeaseTimeToLiveRequest.class, CompactionRequest.class);

    private static final int EFFORT = Integer.getInteger("althing.effort", 1);

    /// The number of requests of each part. A long run, with `-Dalthing.effort=250`, prints how
    /// many requests of each kind there were.
    static final int OPERATIONS = 400 * EFFORT;

    private static final String DUPLICATE = "INVALID_ARGUMENT: etcdserver: duplicate key given in txn request";

    /// Successful and failed calls by name.
    private final Map<String, int[]> tally = new TreeMap<>();

    private final EtcdProcess etcdProcess;
    private final TestCluster cluster;
    private final ReferenceEtcd referenceEtcd;
    private final ComparedServer etcd;
    private final ComparedServer althing;
    private long revision = 1;
    private boolean isAuthOn;

    private ComparedServers(Path root, ReferenceEtcd referenceEtcd) throws IOException {
        this.referenceEtcd = referenceEtcd;
        etcdProcess = referenceEtcd.start(root);
        try {
            cluster = TestCluster.start(1, "--bcrypt-cost", "4", "--strict-reconfig-check=true");
        } catch (AssertionError e) {
            etcdProcess.close();
            throw e;
        }
        etcd = new ComparedServer(etcdProcess.clientPort());
        althing = new ComparedServer(cluster.clientPort(0));
    }

    static ComparedServers start(Path root, ReferenceEtcd referenceEtcd) throws IOException {
        return new ComparedServers(root, referenceEtcd);
    }

    ReferenceEtcd reference() {
        return referenceEtcd;
    }

    int etcdPort() {
        return etcdProcess.clientPort();
    }

    ComparedServer etcd() {
        return etcd;
    }

    ComparedServer althing() {
        return althing;
    }

    /// The revision of both stores.
    long revision() {
        return revision;
    }

    /// Sends a request to both servers and compares the responses. Transactions that Althing
    /// refuses because they change a key twice are not sent to etcd, which executes some of them.
    /// Tokens are sent only while auth is enabled, and never with a login: 3.4 would refuse old
    /// ones, which later versions ignore.
    ///
    /// @return the response, or the error as text
    Object same(UserRequest userRequest, String where) {
        boolean isTokenLookedAt = isAuthOn && !(userRequest.request() instanceof AuthenticateRequest);
        return compared(isTokenLookedAt ? userRequest : userRequest.as(""), where);
    }

    private Object compared(UserRequest userRequest, String where) {
        Object actual = althing.call(userRequest);
        if (userRequest.request() instanceof AuthenticateRequest && actual.equals(TOO_MANY_LOGINS)) {
            // After many wrong passwords Althing delays the next login on purpose; etcd does not.
            return actual;
        }
        tally.computeIfAbsent(userRequest.name(), _ -> new int[2])[actual instanceof Message ? 0 : 1]++;
        if (actual.equals(DUPLICATE) || isOpenInOld(userRequest.request(), actual)) {
            return actual;
        }
        Object expected = etcd.call(userRequest);
        if (isAcceptedDifference(userRequest, expected, actual)) {
            return actual;
        }
        assertThat(known(actual))
                .as(
                        "%s at revision %d: %s of '%s': %s",
                        where, revision, userRequest.name(), userRequest.user(), userRequest.request())
                .isEqualTo(expected);
        switch (actual) {
            case AuthEnableResponse _ -> isAuthOn = true;
            case AuthDisableResponse _ -> isAuthOn = false;
            default -> {}
        }
        if (actual instanceof Message answer && !(answer instanceof Empty)) {
            var header = answer.getDescriptorForType().findFieldByName("header");
            if (header != null) {
                revision = Math.max(revision, ((ResponseHeader) answer.getField(header)).getRevision());
            }
        }
        return actual;
    }

    /// Whether a difference is accepted: both refuse the request for different valid reasons, or
    /// newer versions allow the call without a login.
    private static boolean isAcceptedDifference(UserRequest userRequest, Object expected, Object actual) {
        List<Object> both = List.of(actual, expected);
        boolean isTransaction = userRequest.request() instanceof TxnRequest;
        return actual.equals(INVALID_TOKEN) && !(expected instanceof Message)
                // 3.4 validates puts first, like Althing; 3.6 validates one operation after the
                // other.
                || isTransaction && OF_OPERATIONS.containsAll(both)
                // While an alarm is active, the order of validation differs too.
                || OF_ALARMS.contains(expected) && !(actual instanceof Message)
                || userRequest.method().equals(UserRequest.AUTH_STATUS.method()) && FOR_STRANGERS.contains(expected);
    }

    /// 3.4 lacks some fields of newer versions.
    private Object known(Object actual) {
        if (referenceEtcd != ReferenceEtcd.INSTALLED) {
            return actual;
        }
        return switch (actual) {
            case HashKVResponse hash ->
                hash.toBuilder()
                        .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                        .build();
            case AlarmResponse alarms -> alarms.toBuilder().clearHeader().build();
            default -> actual;
        };
    }

    /// With 3.4 every user may grant, read and revoke leases, and compact.
    private boolean isOpenInOld(Message request, Object answer) {
        return referenceEtcd == ReferenceEtcd.INSTALLED
                && OPEN_IN_OLD.contains(request.getClass())
                && FOR_STRANGERS.contains(answer);
    }

    @Override
    public void close() {
        etcd.close();
        althing.close();
        etcdProcess.close();
        cluster.close();
        if (EFFORT > 1) {
            tally.forEach((name, counts) -> System.out.printf(
                    "differential %s %s: %d answered, %d refused%n", referenceEtcd, name, counts[0], counts[1]));
        }
    }
}
