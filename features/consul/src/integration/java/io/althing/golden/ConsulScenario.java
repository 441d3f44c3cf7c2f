package io.althing.golden;

import static io.althing.store.data.Bytes.utf8;

import io.althing.feature.consul.state.ConsulModule;
import io.althing.feature.consul.state.ConsulRequest;
import io.althing.feature.consul.state.ConsulRequest.CreateSession;
import io.althing.feature.consul.state.ConsulRequest.DeleteQuery;
import io.althing.feature.consul.state.ConsulRequest.DestroySession;
import io.althing.feature.consul.state.ConsulRequest.Execute;
import io.althing.feature.consul.state.ConsulRequest.FireEvent;
import io.althing.feature.consul.state.ConsulRequest.PutQuery;
import io.althing.feature.consul.state.ConsulSession;
import io.althing.feature.consul.state.KvOperation;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.feature.consul.state.PreparedQuery;
import io.althing.feature.consul.state.acl.AclIdentity;
import io.althing.feature.consul.state.acl.AclLinks;
import io.althing.feature.consul.state.acl.AclPolicy;
import io.althing.feature.consul.state.acl.AclRole;
import io.althing.feature.consul.state.acl.AclRule;
import io.althing.feature.consul.state.acl.AclToken;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Every operation and table of the feature `consul`.

record ConsulScenario(Recording log) {
    void run() {
        UUID kept = session(1);
        UUID destroyed = session(2);
        write(new Execute(List.of(
                operation(Verb.SET, "app/color", null),
                operation(Verb.CAS, "app/size", null),
                operation(Verb.LOCK, "locks/held", kept),
                operation(Verb.LOCK, "locks/delayed", destroyed),
                operation(Verb.LOCK, "locks/released", kept),
                operation(Verb.UNLOCK, "locks/released", kept))));
        write(new Execute(List.of(KvOperation.of(Verb.DELETE_TREE, "app/s"))));
        write(new DestroySession(destroyed, "node"));
        log.writeRefused(
                ConsulModule.MACHINE.command(new Execute(List.of(operation(Verb.LOCK, "locks/delayed", kept)))));
        write(new FireEvent(7, "deploy", utf8("version 2"), "node", "shop", "blue"));
        write(new PutQuery(query(3, "Nearest", kept), null));
        write(new PutQuery(query(4, "deleted", null), null));
        write(new DeleteQuery(new UUID(0, 4), "deleted"));
        acl();
    }

    private void acl() {
        var rules = List.of(
                new AclRule("key/", true, AclRule.Disposition.READ),
                new AclRule("key/secret", false, AclRule.Disposition.DENY),
                new AclRule("service/Shop", false, AclRule.Disposition.WRITE));
        var identities = List.of(
                new AclIdentity(false, "shop", List.of(), true), new AclIdentity(true, "node", List.of("dc1"), true));
        for (int number = 10; number <= 11; number++) {
            var id = new UUID(0, number);
            var policy = new AclPolicy(id, "p" + number, "reads", "rules", List.of("dc1"), rules);
            var role = new AclRole(id, "r" + number, "shop", new AclLinks(List.of(id), List.of(), identities));
            write(new ConsulRequest.PutAclPolicy(policy, true));
            write(new ConsulRequest.PutAclRole(role, true));
            var links = new AclLinks(List.of(id), List.of(id), List.of());
            var token = new AclToken(id, AclToken.hash("s" + number), "shop", links, true, 1, log.laterMillis());
            write(new ConsulRequest.PutAclToken(
                    token, number == 10 ? AclToken.Change.BOOTSTRAP : AclToken.Change.CREATE));
            write(new ConsulRequest.PutAclToken(token, AclToken.Change.UPDATE));
        }
        write(new ConsulRequest.DeleteAclPolicy(new UUID(0, 11)));
        write(new ConsulRequest.DeleteAclRole(new UUID(0, 11)));
        write(new ConsulRequest.DeleteAclToken(new UUID(0, 11)));
    }

    private void write(ConsulRequest request) {
        log.write(ConsulModule.MACHINE, request);
    }

    private UUID session(long lease) {
        var id = new UUID(0, lease);
        write(new CreateSession(new ConsulSession(
                id, lease, "leader", "node", List.of("disk"), List.of("http"), Recording.LONG, false, Recording.LONG)));
        return id;
    }

    private static KvOperation operation(Verb verb, String key, @Nullable UUID session) {
        return new KvOperation(verb, key, utf8("value"), 42, 0, session);
    }

    private static PreparedQuery query(long id, String name, @Nullable UUID session) {
        var target = new PreparedQuery.Target(
                "shop",
                2,
                List.of("east"),
                true,
                List.of("disk"),
                "_ip",
                List.of("blue"),
                Recording.LABELS,
                Recording.LABELS);
        var template = new PreparedQuery.Template(true, "^(.*)$", true);
        return new PreparedQuery(new UUID(0, id), name, session, "", template, target, "10s");
    }
}
