package io.althing.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.command.AuthChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A user or team that is created again gets nothing that only names its predecessor. The tests of
/// certificates and of SASL are in `CertificateLoginTest` and ZooKeeper's `LoginTest`.
@Tag("extended")
class ReusedNamesTest {

    private static final String BINDINGS = "/apis/rbac.authorization.k8s.io/v1/namespaces/default/rolebindings";

    private SecuredCluster cluster;
    private LoginUses uses;
    private String login;

    @BeforeEach
    void start() throws Exception {
        cluster = new SecuredCluster();
        uses = new LoginUses(cluster);
        login = cluster.token(Client.OTHER_TEAM);
    }

    @AfterEach
    void stop() throws Exception {
        uses.close();
        cluster.close();
    }

    @Test
    void aNewUserGetsOnlyWhatWasGrantedAfterTheDeletion() throws Exception {
        List<String> old = grant(1);
        assertThat(working(old)).isEqualTo(old);
        for (int round = 2; round <= 3; round++) {
            cluster.change(new AuthChange.DeleteUser("other"));
            uses.asRoot("etcd", "Auth/UserAdd {name:other,password:password}");
            cluster.change(new AuthChange.GrantRole("other", "other"));
            uses.close();
            uses = new LoginUses(cluster);
            login = uses.field("token", "etcd", "Auth/Authenticate {name:other,password:password}", "");
            // Neither another change of a binding nor a forged annotation grants anything again.
            uses.asRoot(
                    "kubernetes",
                    "PATCH " + BINDINGS + "/b" + (round - 1)
                            + " {'metadata':{'annotations':{'althing.io/user-stamps':'9999999999999'}}}");
            assertThat(working(old)).isEmpty();

            old = grant(round);
            assertThat(working(old)).isEqualTo(old);
        }
    }

    /// Gives the user one of each thing that names a user, and returns the requests that need them.
    private List<String> grant(int round) throws Exception {
        String lease = uses.field("ID", "etcd", "Lease/LeaseGrant {TTL:600}", login);
        String session = uses.field("session", "native", "Sessions/Open {ttl_seconds:600}", login);
        uses.field("", "zookeeper", "CREATE /otherauth" + round + " a 1 31 auth any 0", login);
        uses.field("", "zookeeper", "CREATE /otherdigest" + round + " a 1 31 digest other:hash 0", login);
        uses.field("", "zookeeper", "CREATE /othersasl" + round + " a 1 31 sasl other 0", login);
        uses.asRoot(
                "kubernetes",
                "POST " + BINDINGS + " {'metadata':{'name':'b" + round + "'},"
                        + "'roleRef':{'kind':'ClusterRole','name':'view'},"
                        + "'subjects':[{'kind':'User','name':'other'}]}");
        return List.of(
                "etcd Lease/LeaseKeepAlive {ID:'" + lease + "'}",
                "etcd Lease/LeaseKeepAlive {ID:'" + session + "'}",
                "zookeeper GET_DATA /otherauth" + round + " false",
                "zookeeper SET_DATA /otherdigest" + round + " b -1",
                "native Znodes/Get {path:'/othersasl" + round + "'}",
                "kubernetes GET /api/v1/namespaces/default/configmaps");
    }

    private List<String> working(List<String> requests) throws Exception {
        List<String> working = new ArrayList<>();
        for (String request : requests) {
            String[] parts = request.split(" ", 2);
            if (uses.send(parts[0], parts[1], login).isOk()) {
                working.add(request);
            }
        }
        return working;
    }

    /// Like a token of version 1.0, a token from before the team has no id of a team.
    @Test
    void theTokenOfAPodOutlastsTheCreationOfItsTeamButNotTheDeletion() throws Exception {
        uses.createData();
        String issue = "POST /api/v1/namespaces/other/serviceaccounts/job/token"
                + " {'spec':{'boundObjectRef':{'apiVersion':'v1','kind':'Pod','name':'job'}}}";
        var read = List.of("kubernetes GET /api/v1/namespaces/other/configmaps");
        var addTeam = new AuthChange.PutTeam("other", true, List.of(), List.of(), List.of());
        for (int round = 0; round < 2; round++) {
            login = uses.field("token", "kubernetes", issue, cluster.token(Client.VICTIM));
            cluster.change(addTeam);
            assertThat(working(read)).isEqualTo(read);

            cluster.change(new AuthChange.DeleteTeam("other"));
            assertThat(working(read)).isEmpty();
            cluster.change(addTeam);
            assertThat(working(read)).isEmpty();
            cluster.change(new AuthChange.DeleteTeam("other"));
        }
    }
}
