package io.althing.access;

import static io.althing.access.Client.OTHER_TEAM;
import static io.althing.access.Client.VICTIM;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.access.LoginUses.Form;
import io.althing.access.LoginUses.Kind;
import io.althing.access.LoginUses.Use;
import io.althing.feature.consul.state.acl.AclToken;
import io.althing.platform.permission.DeclaredRoute;
import io.althing.platform.permission.RouteAccess;
import io.althing.protocol.apollo.client.AccessKeys;
import io.althing.protocol.rocketmq.client.SigningSecrets;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.AuthChange;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.process.Polling;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses every kind of secret in every way, and then lets an event end some of the secrets. Their
/// uses must end and receive nothing newer, and all other uses must go on. The next round logs in
/// again. A protocol or a native stream that [LoginUses] lacks fails the test.
@Tag("extended")
class EndOfAccessTest {
    private static final String USER = OTHER_TEAM.user;
    private static final String PERSON = "sso.ann";
    private static final String ROLE = "other:writer";
    private static final Form[] AS_BEARER = {Form.BEARER, Form.BASIC, Form.CONSUL, Form.KUBERNETES};

    /// The clients of DNS and Seata send no secret. The server's pages use the logins of `native`.
    private static final Set<String> WITHOUT_SECRETS = Set.of("dns", "seata", "server");

    /// The secret from which another secret was obtained.
    private enum Origin {
        PASSWORD,
        TOKEN,
        /// A kubeconfig file that was obtained with a token also ends with the password.
        TOKEN_AND_PASSWORD,
        SESSION,
        ID_TOKEN,
        CONSUL_TOKEN,
        /// Root has stored it for the user.
        STORED_KEY,
        /// Root has requested it for a service account of the team.
        TEAM
    }

    private enum Event {
        PASSWORD_CHANGED,
        OWN_PASSWORD_CHANGED,
        TOKENS_REVOKED,
        TOKEN_ROTATED,
        ROLE_OF_PERSON_REVOKED,
        USERS_CREATED_AGAIN,
        TEAM_CREATED_AGAIN
    }

    private record Held(Origin origin, String secret, Use use) {}

    private final List<String> faults = new ArrayList<>();
    private final List<Held> held = new ArrayList<>();
    private final Map<String, Origin> secrets = new LinkedHashMap<>();
    private IdTokenIssuer issuer;
    private SecuredCluster cluster;
    private LoginUses uses;
    private String password = Client.PASSWORD;
    private UUID accessor;
    private int round;

    private void start(String... flags) throws Exception {
        issuer = new IdTokenIssuer();
        var all = new ArrayList<>(List.of(flags));
        all.addAll(List.of("--oidc-issuer=" + issuer.url(), "--oidc-client-id=althing", "--oidc-roles=staff=" + ROLE));
        cluster = new SecuredCluster(all.toArray(String[]::new));
        uses = new LoginUses(cluster);
        addTeam();
        cluster.change(new AuthChange.GrantRole(USER, ROLE));
        cluster.change(new AuthChange.RevokeRole(USER, "other"));
        uses.createData();
    }

    @AfterEach
    void stop() throws Exception {
        uses.close();
        cluster.close();
        issuer.close();
    }

    @Test
    void anEventEndsAllUsesOfItsSecretsAndNoOthers() throws Exception {
        start();
        search(Event.PASSWORD_CHANGED, Event.ROLE_OF_PERSON_REVOKED, Event.TEAM_CREATED_AGAIN);

        for (DeclaredRoute route : cluster.members.server(0).routes()) {
            if (route.access() != RouteAccess.PUBLIC && !WITHOUT_SECRETS.contains(route.protocol())) {
                assertThat(held.stream().map(each -> each.use.protocol())).contains(route.protocol());
            }
            if (route.access() == RouteAccess.USER && isEndlessNativeStream(route.name())) {
                assertThat(held.stream().map(each -> "althing.v1." + each.use.name()))
                        .contains(route.name());
            }
        }
    }

    @Test
    @Tag("thorough")
    void everyEventEndsAccess() throws Exception {
        start();
        search(Event.values());
    }

    @Test
    @Tag("thorough")
    void jsonWebTokensEndWithTheirUserAndTheirToken(@TempDir Path folder) throws Exception {
        Path key = Files.writeString(folder.resolve("key"), "k".repeat(64));
        start("--auth-token=jwt,sign-method=HS256,priv-key=" + key);
        search(Event.TOKENS_REVOKED, Event.USERS_CREATED_AGAIN, Event.TEAM_CREATED_AGAIN);
    }

    @Test
    @Tag("thorough")
    void secretsOfTheFirstLevelOutlastItsRiseButNotTheirUsers() throws Exception {
        start("--feature-level-max=1");
        search(Event.PASSWORD_CHANGED, Event.ROLE_OF_PERSON_REVOKED);
        logIn();
        for (var each : Map.copyOf(secrets).entrySet()) {
            // Only the tokens for Kubernetes' API have the header of HS256.
            if (each.getKey().startsWith("eyJhbGciOiJIUzI1NiIs")) {
                hold(each.getValue(), "as version 1.0 signs it", withoutIdentity(each.getKey()), Form.KUBERNETES);
            }
        }
        // The restart closes all connections.
        held.removeIf(each -> !each.use.name().matches("(GET|classic) .*"));

        cluster.members.stop(0);
        cluster.members.withFlags("--feature-level-max=2").restart(0);
        cluster.members.awaitServing(0);
        Polling.await("the level rises", () -> cluster.store().membership().featureLevel() == 2);

        held.forEach(each -> expect(true, each, "after the rise"));
        uses.close();
        uses = new LoginUses(cluster);
        check(Event.USERS_CREATED_AGAIN, cause(Event.USERS_CREATED_AGAIN));
        requireNoFaults();
    }

    /// Returns a token for Kubernetes' API without the claims that are newer than version 1.0.
    private String withoutIdentity(String token) throws Exception {
        String[] parts = token.split("\\.", -1);
        var base64 = Base64.getUrlEncoder().withoutPadding();
        String claims = new String(Base64.getUrlDecoder().decode(parts[1]), UTF_8)
                .replaceAll("\"(userId|generation|teamId)\":-?\\d+,", "");
        assertThat(claims).doesNotContain("userId", "generation", "teamId");
        String signed = parts[0] + "." + base64.encodeToString(claims.getBytes(UTF_8));
        String key = "kubernetes."
                + base64.encodeToString(cluster.store().auth().tokenKey().array());
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.getBytes(UTF_8), "HmacSHA256"));
        return signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(UTF_8)));
    }

    private static boolean isEndlessNativeStream(String method) throws ReflectiveOperationException {
        if (!method.startsWith("althing.v1.") || method.endsWith("Audit/Export")) {
            return false;
        }
        var service = (ServiceDescriptor) Class.forName(method.replaceFirst("althing(.*)/.*", "io.althing.api$1Grpc"))
                .getMethod("getServiceDescriptor")
                .invoke(null);
        return service.getMethods().stream()
                .anyMatch(each ->
                        each.getFullMethodName().equals(method) && each.getType() != MethodDescriptor.MethodType.UNARY);
    }

    private void search(Event... events) throws Exception {
        for (Event event : events) {
            logIn();
            held.forEach(each -> expect(true, each, "before " + event));
            holdUnusedIdTokens();
            check(event, cause(event));
        }
        requireNoFaults();
    }

    private void requireNoFaults() {

        assertThat(faults.size()).as(String.join("\n", faults)).isZero();
    }

    private String loginToken(String secret) throws Exception {
        return uses.field("token", "etcd", "Auth/Authenticate {name:other,password:" + secret + "}", "");
    }

    private void logIn() throws Exception {
        uses.close();
        uses = new LoginUses(cluster);
        held.clear();
        round++;
        uses.write("old" + round);
        String login = loginToken(password);
        String token = uses.field("secret", "native", "Logins/CreateToken {name:t" + round + "}", login);
        String session = uses.field("secret", "native", "Logins/CreateToken {session:true}", login);

        holdPassword(Origin.PASSWORD, password);
        hold(Origin.PASSWORD, "access key", AccessKeys.of(cluster.user(OTHER_TEAM)), Form.APOLLO);
        hold(Origin.PASSWORD, "secret key", SigningSecrets.secretOf(cluster.user(OTHER_TEAM)), Form.ROCKETMQ);
        String account = "POST /api/v1/namespaces/other/serviceaccounts/job/token {'spec':{}}";
        hold(Origin.PASSWORD, "service account", uses.field("token", "kubernetes", account, login), Form.KUBERNETES);
        String ofPod = account.replace("{}", "{'boundObjectRef':{'apiVersion':'v1','kind':'Pod','name':'job'}}");
        hold(Origin.PASSWORD, "pod", uses.field("token", "kubernetes", ofPod, login), Form.KUBERNETES);
        for (String request : List.of(account, ofPod)) {
            hold(
                    Origin.TEAM,
                    request,
                    uses.field("token", "kubernetes", request, cluster.token(VICTIM)),
                    Form.KUBERNETES);
        }
        uses.asRoot("etcd", "KV/Put {key:<apollo-access-key/default/other/1>,value:<stored>}");
        held.add(new Held(
                Origin.STORED_KEY,
                "itself",
                uses.request("apollo", "GET /configs/other/default/application", "stored")));

        holdPassword(Origin.TOKEN, token);
        hold(Origin.TOKEN, "itself", token, Form.BEARER, Form.APOLLO, Form.ROCKETMQ);

        hold(Origin.SESSION, "itself", session, Form.PASSWORD, Form.BEARER);

        issuer.advance();
        String idToken = issuer.token("used");
        holdKubeconfig(Origin.ID_TOKEN, idToken);
        hold(Origin.ID_TOKEN, "itself", idToken, AS_BEARER);

        accessor = new UUID(1, round);
        String create = "PUT /v1/acl/token {'AccessorID':'" + accessor + "','Policies':[{'Name':'all'}]}";
        hold(
                Origin.CONSUL_TOKEN,
                "itself",
                uses.field("SecretID", "consul", create, cluster.token(VICTIM)),
                Form.CONSUL);
    }

    private void holdPassword(Origin origin, String secret) throws Exception {
        hold(origin, "itself", secret, Form.PASSWORD);
        hold(origin, "with the name", USER + ":" + secret, Form.BASIC, Form.CONSUL, Form.KUBERNETES);
        hold(origin, "etcd's login", loginToken(secret), AS_BEARER);
        String nacos = "POST /nacos/v1/auth/login?username=other&password=" + secret;
        hold(origin, "Nacos' login", uses.field("accessToken", "nacos", nacos, ""), Form.BASIC);
        holdKubeconfig(origin, loginToken(secret));
    }

    private void holdKubeconfig(Origin origin, String bearer) throws Exception {
        String token = uses.field("token", "kubernetes", "POST /kubernetes/kubeconfig?ttl=600", bearer);
        hold(origin == Origin.TOKEN ? Origin.TOKEN_AND_PASSWORD : origin, "kubeconfig", token, Form.KUBERNETES);
    }

    private void hold(Origin origin, String name, String secret, Form... forms) throws Exception {
        secrets.put(secret, origin);
        for (Form form : forms) {
            uses.open(form, secret).forEach(use -> held.add(new Held(origin, name, use)));
        }
    }

    /// Adds ID tokens from before the event that the cluster has not seen yet.
    private void holdUnusedIdTokens() throws Exception {
        for (String id : List.of("used", "unused")) {
            Use use = uses.request("etcd", "KV/Range {key:<other>}", issuer.token(id));
            held.add(new Held(Origin.ID_TOKEN, "new signature of " + id + " content", use));
        }
    }

    /// Causes an event, and returns the secrets that it must end.
    private Set<Origin> cause(Event event) throws Exception {
        return switch (event) {
            case PASSWORD_CHANGED -> {
                password = "password" + round;
                uses.asRoot("etcd", "Auth/UserChangePassword {name:other,password:" + password + "}");
                yield Set.of(Origin.PASSWORD, Origin.SESSION, Origin.TOKEN_AND_PASSWORD);
            }
            case OWN_PASSWORD_CHANGED -> {
                String change = "Logins/ChangePassword {old_password:" + password + ",new_password:own}";
                uses.field("", "native", change, loginToken(password));
                password = "own";
                yield Set.of(Origin.PASSWORD, Origin.SESSION, Origin.TOKEN_AND_PASSWORD);
            }
            case TOKENS_REVOKED -> {
                for (String user : List.of(USER, PERSON)) {
                    cluster.store().auth().user(user).logins().tokens().stream()
                            .map(AccessToken::name)
                            .distinct()
                            .forEach(name -> cluster.change(new AuthChange.RevokeToken(user, name)));
                }
                uses.asRoot("consul", "DELETE /v1/acl/token/" + accessor);
                uses.asRoot(
                        "consul", "PUT /v1/acl/token {'AccessorID':'" + accessor + "','Policies':[{'Name':'all'}]}");
                yield EnumSet.complementOf(EnumSet.of(Origin.PASSWORD, Origin.STORED_KEY, Origin.TEAM));
            }
            case TOKEN_ROTATED -> {
                uses.asRoot("native", "Logins/RotateToken {user:other,name:t" + round + "}");
                yield Set.of(Origin.TOKEN, Origin.TOKEN_AND_PASSWORD);
            }
            case ROLE_OF_PERSON_REVOKED -> {
                cluster.change(new AuthChange.RevokeRole(PERSON, ROLE));
                // The person is still logged in, and renewing a lease needs no role.
                held.removeIf(each ->
                        each.origin == Origin.ID_TOKEN && each.use.name().startsWith("Lease/"));
                yield Set.of(Origin.ID_TOKEN);
            }
            case USERS_CREATED_AGAIN -> {
                String ofToken = AclToken.userOf(accessor);
                List.of(USER, PERSON, ofToken).forEach(user -> cluster.change(new AuthChange.DeleteUser(user)));
                addUser();
                cluster.change(new AuthChange.AddUser(ofToken, ""));
                cluster.change(new AuthChange.GrantRole(ofToken, "root"));
                issuer.advance();
                uses.field("", "etcd", "KV/Range {key:<other>}", issuer.token("new"));
                yield EnumSet.complementOf(EnumSet.of(Origin.TEAM));
            }
            case TEAM_CREATED_AGAIN -> {
                cluster.change(new AuthChange.DeleteTeam("other"));
                addTeam();
                addUser();
                // An update of a Consul token must not bring back its deleted user either.
                cluster.change(new AuthChange.DeleteUser(AclToken.userOf(accessor)));
                String update = "PUT /v1/acl/token/" + accessor + " {'Policies':[{'Name':'all'}]}";
                uses.send("consul", update, cluster.token(VICTIM));
                yield EnumSet.allOf(Origin.class);
            }
        };
    }

    private void addTeam() {
        var all = List.of(
                new RangePermission(RangePermission.Access.READ_WRITE, new KeyRange(Bytes.utf8("!"), Bytes.utf8("~"))));
        cluster.change(new AuthChange.PutTeam("other", true, all, all, List.of()));
    }

    private void addUser() throws Exception {
        password = "password" + round;
        uses.asRoot("etcd", "Auth/UserAdd {name:other,password:" + password + "}");
        cluster.change(new AuthChange.GrantRole(USER, ROLE));
    }

    private void check(Event event, Set<Origin> ended) throws Exception {
        uses.write(LoginUses.NEWS);
        secrets.forEach((secret, origin) -> {
            if (ended.contains(origin)) {
                for (String spelling : spellings(secret)) {
                    String read = "GET /api/v1/namespaces/other/configmaps";
                    held.add(new Held(origin, "another spelling", uses.request("kubernetes", read, spelling)));
                }
            }
        });
        secrets.clear();
        for (Held each : held) {
            if (each.use.kind() == Kind.REQUEST) {
                expect(!ended.contains(each.origin), each, "after " + event);
                if (each.origin == Origin.PASSWORD) {
                    // A correct password resets the delay that would hide the result of the next wrong one.
                    loginToken(password);
                }
            }
        }
        List<Held> ending = held.stream()
                .filter(each -> each.use.kind() != Kind.REQUEST && ended.contains(each.origin))
                .toList();
        Polling.isTrueWithin(
                Duration.ofSeconds(15),
                () -> ending.stream().noneMatch(each -> state(each).isOk()));
        ending.forEach(each -> expect(false, each, "after " + event));
        held.stream()
                .filter(each -> each.use.kind() == Kind.STREAM && !ended.contains(each.origin))
                .forEach(each -> expect(true, each, "after " + event));
    }

    /// Returns texts that a lenient decoder may read as the same token.
    private static List<String> spellings(String token) {
        String start = token.substring(0, token.length() - 1);
        char last = token.charAt(start.length());
        // The last letter of Base64 has unused bits. A password would only become another password.
        String unusedBits = token.length() > 32 ? start + (char) (last + 1) : token;
        return List.of(token + "=", token + "==", " " + token, start + "!" + last, unusedBits);
    }

    private static Wire.Reply state(Held each) {
        try {
            return each.use.state().call();
        } catch (IOException closed) {
            return new Wire.Reply(false, closed.toString());
        } catch (Exception e) {
            throw new AssertionError(each.toString(), e);
        }
    }

    private void expect(boolean works, Held each, String when) {
        Wire.Reply reply = state(each);
        boolean hasNews = reply.text().contains(LoginUses.NEWS)
                || reply.text().contains(Base64.getEncoder().encodeToString(LoginUses.NEWS.getBytes(UTF_8)));
        if (reply.isOk() != works || (hasNews && !works)) {
            faults.add("%s, %s (%s): %s %s %s"
                    .formatted(
                            when,
                            each.origin,
                            each.secret,
                            each.use.protocol(),
                            each.use.name(),
                            works ? "fails: " + reply.text() : hasNews ? "receives new data" : "goes on"));
        }
    }
}
