package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulFixture.lock;
import static io.althing.feature.consul.state.ConsulFixture.of;
import static io.althing.feature.consul.state.ConsulFixture.set;
import static io.althing.feature.consul.state.ConsulFixture.unlock;
import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.store.command.Command;
import io.althing.store.command.GrantedLease;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SessionTest {
    private static final Duration DELAY = Duration.ofSeconds(15);

    private final ConsulFixture consul = new ConsulFixture();

    @AfterEach
    void invariantsHold() {
        consul.checkInvariants();
    }

    @Test
    void onlyOneSessionHoldsALock() {
        var first = consul.session();
        var second = consul.session();

        assertThat(consul.done(lock("a", "1", first)).getFirst().getFirst().lockIndex())
                .isEqualTo(1);
        assertThat(consul.error(lock("a", "2", second))).isEqualTo(Reason.LOCK_HELD);
        assertThat(consul.error(unlock("a", "2", second))).isEqualTo(Reason.LOCK_NOT_HELD);

        consul.done(lock("a", "3", first));
        assertThat(consul.entry("a").lockIndex()).isEqualTo(1);
        assertThat(consul.entry("a").value()).isEqualTo(Bytes.utf8("3"));

        consul.done(unlock("a", "4", first));
        assertThat(consul.entry("a").session()).isNull();
        assertThat(consul.entry("a").lockIndex()).isEqualTo(1);
        consul.done(lock("a", "5", second));
        assertThat(consul.entry("a").lockIndex()).isEqualTo(2);
    }

    @Test
    void aWriteWithoutTheLockKeepsItsHolder() {
        var session = consul.session();
        consul.done(lock("a", "1", session));
        consul.done(set("a", "2"));

        assertThat(consul.entry("a").session()).isEqualTo(session.id());
        assertThat(consul.entry("a").lockIndex()).isZero();
        consul.expire(session.lease());
        assertThat(consul.entry("a").session()).isNull();
    }

    @Test
    void anUnknownSessionCannotLock() {
        var session = consul.session();
        consul.send(new ConsulRequest.DestroySession(session.id(), "node"));
        assertThat(consul.error(lock("a", "1", session))).isEqualTo(Reason.NO_SUCH_SESSION);
        assertThat(consul.error(of(Verb.LOCK, "a"))).isEqualTo(Reason.NO_SUCH_SESSION);
    }

    @Test
    void theLocksOfAnExpiredSessionAreReleasedInOneRevisionAndDelayed() {
        var session = consul.session(false, DELAY);
        consul.done(lock("a", "1", session), lock("b", "1", session), set("c", "1"));

        consul.expire(session.lease());

        assertThat(consul.entry("a").session()).isNull();
        assertThat(consul.entry("a").value()).isEqualTo(Bytes.utf8("1"));
        assertThat(consul.entry("a").changeRevision()).isEqualTo(consul.store.revision());
        assertThat(consul.entry("b").changeRevision()).isEqualTo(consul.store.revision());
        assertThat(consul.view().session(session.id())).isNull();
        assertThat(consul.view().revisionOfSessions()).isEqualTo(consul.store.revision());

        var next = consul.session(false, DELAY);
        assertThat(consul.error(lock("a", "2", next))).isEqualTo(Reason.LOCK_DELAY);
        consul.done(lock("c", "2", next));
        consul.checkInvariants();

        var timer = consul.store.leases().stream()
                .filter(lease -> lease.id() != next.lease())
                .map(GrantedLease::id)
                .toList();
        assertThat(timer).hasSize(1);
        consul.expire(timer.getFirst());
        consul.done(lock("a", "2", next));
        assertThat(consul.entry("a").lockIndex()).isEqualTo(2);
    }

    @Test
    void aReleaseHasNoDelayButADestroyedSessionHas() {
        var first = consul.session(false, DELAY);
        var second = consul.session(false, DELAY);
        consul.done(lock("a", "1", first));
        consul.done(unlock("a", "1", first));
        consul.done(lock("a", "2", second));

        consul.send(new ConsulRequest.DestroySession(second.id(), "node"));

        assertThat(consul.error(lock("a", "1", first))).isEqualTo(Reason.LOCK_DELAY);
        assertThat(consul.store.lease(second.lease())).isNull();
    }

    @Test
    void aSessionCanDeleteItsKeys() {
        var session = consul.session(true, Duration.ZERO);
        consul.done(lock("a/1", "1", session), set("a/2", "1"));
        long before = consul.view().revisionOfKeys("a/");

        consul.apply(new Command.RevokeLease(session.lease()));

        assertThat(consul.view().keys("", "")).containsExactly("a/2");
        assertThat(consul.view().revisionOfKeys("a/")).isGreaterThan(before);
    }

    @Test
    void aSessionIsFoundAsItWasCreated() {
        var session = consul.session(true, DELAY);
        var found = consul.view().session(session.id());
        assertThat(found).isNotNull();
        assertThat(found.value()).isEqualTo(session);
        assertThat(consul.view().sessions()).containsExactly(found);
        assertThat(consul.refusal(new ConsulRequest.CreateSession(session))).isEqualTo(Reason.SESSION_EXISTS);
        assertThat(consul.refusal(new ConsulRequest.DestroySession(session.id(), "other")))
                .isEqualTo(Reason.NO_SUCH_SESSION);
    }

    @Test
    void aSessionWithoutATtlLivesLong() {
        var session =
                new ConsulSession(new UUID(5, 5), 5, "", "node", List.of(), List.of(), DELAY, false, Duration.ZERO);
        consul.send(new ConsulRequest.CreateSession(session));
        var lease = consul.store.lease(5);
        assertThat(lease).isNotNull();
        assertThat(lease.ttl()).isGreaterThan(Duration.ofDays(10_000));
    }

    @Test
    void theNamesOfALeaseAreThoseOfTheSessionAndItsLocks() {
        var session = consul.session();
        consul.done(lock("a/b", "1", session));
        assertThat(consul.module.namesOf(session.lease(), consul.store.keys(ConsulModule.NUMBER)))
                .containsExactly(Bytes.utf8("session/node"), Bytes.utf8("key/a/b"));
    }
}
