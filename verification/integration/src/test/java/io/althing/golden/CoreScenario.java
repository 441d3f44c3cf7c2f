package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.KvOperation;
import io.althing.store.auth.AccessToken;
import io.althing.store.auth.Caller;
import io.althing.store.auth.RangePermission;
import io.althing.store.auth.UserLimit;
import io.althing.store.auth.UserLimits;
import io.althing.store.cluster.AuditAction;
import io.althing.store.cluster.FeatureLevel;
import io.althing.store.cluster.MemberAlarm;
import io.althing.store.cluster.RequestOrigin;
import io.althing.store.command.AuthChange;
import io.althing.store.command.Command;
import io.althing.store.command.KeyCondition;
import io.althing.store.command.MembershipChange;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.testkit.process.Polling;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Every kind of [Command].

record CoreScenario(Recording log) {
    static final Caller ROOT = Caller.of("root");
    static final Bytes KEY = utf8("greeting");
    static final Bytes VALUE = utf8("hello");

    private static final KeyRange FOLDER = KeyRange.prefix(utf8("folder/"));

    private static Command.Put put(String key, long lease) {
        return new Command.Put(utf8(key), utf8("value of " + key), lease, true, false, false);
    }

    /// Comes first, so that its compaction leaves the history of all features.
    void keysAndLeases() {
        log.write(put("greeting", 0));
        long revision =
                log.write(new Command.Put(KEY, VALUE, 0, false, false, true)).revision();
        log.write(new Command.Compact(revision));
        log.write(put("folder/a", 0));
        var exists = new KeyCondition(
                KeyRange.single(KEY), KeyCondition.Target.VALUE, KeyCondition.Relation.EQUAL, 0, VALUE);
        var nested = new Command.Transaction(List.of(), List.of(put("folder/b", 0)), List.of());
        log.write(new Command.Transaction(
                List.of(exists), List.of(nested, RangeQuery.of(FOLDER)), List.of(put("never", 0))));
        log.write(new Command.DeleteRange(FOLDER, true));
        long revoked = log.grantLease();
        long expired = log.grantLease();
        log.write(put("revoked", revoked));
        log.write(put("expired", expired));
        log.write(put("leased", log.grantLease()));
        log.write(new Command.RevokeLease(revoked));
        log.expire(expired);
        log.writeRefused(put("too late", expired));
        log.write(new Command.Batch(List.of(put("batch", 0), consul(KvOperation.Verb.SET))));
        log.writeRefused(new Command.Batch(List.of(put("never", 0), consul(KvOperation.Verb.CHECK_NOT_EXISTS))));
    }

    private static Command consul(KvOperation.Verb verb) {
        return ConsulModule.MACHINE.command(new ConsulRequest.Execute(List.of(KvOperation.of(verb, "batch"))));
    }

    /// Removes the members that it adds: they would keep a later build from raising the feature
    /// level.
    void cluster() {
        long self = log.member.status().memberId();
        byte[] alone = log.member.store().applied().configuration();
        log.write(new MembershipChange.Add(2, List.of("http://127.0.0.1:2"), true, 1));
        Polling.await("the learner is in the configuration", Duration.ofSeconds(30), () -> !hasConfiguration(alone));
        log.write(new MembershipChange.Update(2, List.of("http://127.0.0.1:3")));
        log.write(new MembershipChange.Promote(2));
        log.write(new MembershipChange.CancelPromotion(2));
        log.write(new MembershipChange.Replace(2, 3, List.of("http://127.0.0.1:4")));
        log.write(new MembershipChange.Remove(3));
        // The leader may have removed the replaced member already.
        Recording.await(reply -> log.member.write(new MembershipChange.Remove(2), reply));
        Polling.await("the member is alone again", Duration.ofSeconds(30), () -> hasConfiguration(alone));
        log.write(new Command.MoveLeader(self));
        log.write(new Command.RaiseFeatureLevel(FeatureLevel.NEWEST));
        log.write(new Command.CheckState());
        log.write(new Command.AcceptClockJump(1_000));
        log.write(new Command.RaiseAlarm(new MemberAlarm(self, MemberAlarm.Kind.DISK_FULL)));
        log.writeRefused(put("never", 0));
        log.write(new Command.ClearAlarm(new MemberAlarm(self, MemberAlarm.Kind.DISK_FULL)));
        log.write(new Command.RaiseAlarm(new MemberAlarm(7, MemberAlarm.Kind.DIVERGED)));
    }

    private boolean hasConfiguration(byte[] configuration) {
        return Arrays.equals(log.member.store().applied().configuration(), configuration);
    }

    /// Comes last, as it leaves authentication on.
    void authentication() {
        var root = ROOT.withOrigin(new RequestOrigin(1, log.member.status().memberId(), "192.0.2.1:1"));
        var enable = new AuthChange.Enable(utf8("an example of a key for tokens"));
        Stream.of(
                        new AuthChange.AddUser("root", ""),
                        new AuthChange.GrantRole("root", "root"),
                        enable,
                        new AuthChange.AddUser("ada", "an example of a hash"),
                        new AuthChange.ChangePassword("ada", "another example of a hash"),
                        new AuthChange.AddRole("editor"),
                        new AuthChange.GrantPermission("editor", permission(FOLDER)),
                        new AuthChange.GrantPermission("editor", permission(KeyRange.single(KEY))),
                        new AuthChange.RevokePermission("editor", KeyRange.single(KEY)),
                        new AuthChange.GrantRole("ada", "editor"),
                        new AuthChange.LimitRole("editor", UserLimits.of(UserLimit.WATCHES, 100)),
                        new AuthChange.LimitUser("ada", UserLimits.of(UserLimit.STORED_BYTES, 1 << 20)),
                        new AuthChange.AddUser("bob", ""),
                        new AuthChange.AddRole("guest"),
                        new AuthChange.GrantRole("bob", "guest"),
                        new AuthChange.RevokeRole("bob", "guest"),
                        new AuthChange.DeleteRole("guest"),
                        new AuthChange.DeleteUser("bob"),
                        new AuthChange.AddToken("ada", token("ci", AccessToken.Kind.PROGRAM, 1)),
                        new AuthChange.RotateToken("ada", token("ci", AccessToken.Kind.PROGRAM, 2), Long.MAX_VALUE),
                        new AuthChange.AddToken("ada", token("old", AccessToken.Kind.SESSION, 3)),
                        new AuthChange.RevokeToken("ada", "old"),
                        new AuthChange.SignIn(
                                "sso.ada",
                                "issuer subject",
                                List.of("editor"),
                                token("session-1", AccessToken.Kind.ID_TOKEN, 4)),
                        new AuthChange.ExpireTokens(5),
                        new AuthChange.PutTeam(
                                "shop", true, List.of(permission(FOLDER)), List.of(permission(FOLDER)), List.of()),
                        new AuthChange.PutTeam("bank", true, List.of(), List.of(), List.of()),
                        new AuthChange.DeleteTeam("bank"),
                        new AuthChange.NarrowTeam(
                                "shop", List.of(permission(FOLDER).withFeatures(List.of("keys")))),
                        new AuthChange.GrantPermission(
                                "shop:reader",
                                permission(KeyRange.prefix(utf8("topic/shop-"))).withFeatures(List.of("messaging"))),
                        new AuthChange.Disable(),
                        enable,
                        new Command.RecordAudit(new AuditAction("snapshot.save", "cluster", "an example")))
                .forEach(command -> log.write(command.onBehalfOf(root)));
        long passwordRevision = log.member.store().auth().user("ada").passwordRevision();
        log.write(new AuthChange.ChangeOwnPassword("ada", passwordRevision, "a third example of a hash")
                .onBehalfOf(Caller.of("ada")));
        log.write(put("folder/of ada", 0)
                .onBehalfOf(Caller.loggedIn(log.member.store().auth().user("ada"), 0)));
        log.writeRefused(put("greeting", 0).onBehalfOf(Caller.of("ada")));
        log.write(new Command.Authenticated("ada", List.of("root"), consul(KvOperation.Verb.DELETE)));
    }

    /// Returns a token that expires in the year 2286, so that no member deletes it.
    private static AccessToken token(String name, AccessToken.Kind kind, int number) {
        return new AccessToken(
                name, kind, utf8(number + " is an example of a hash"), utf8("a key"), number, 9_999_999_999_000L);
    }

    private static RangePermission permission(KeyRange range) {
        return new RangePermission(RangePermission.Access.READ_WRITE, range);
    }
}
