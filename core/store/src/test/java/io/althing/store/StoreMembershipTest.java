package io.althing.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.cluster.AuditRecord;
import io.althing.store.cluster.MemberRecord;
import io.althing.store.cluster.MemberRecord.VotingStatus;
import io.althing.store.cluster.MembershipState;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.command.CommandResult.Failure;
import io.althing.store.command.MembershipChange;
import io.althing.store.engine.MemoryDirectory;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The members are part of the replicated state.
class StoreMembershipTest {
    private static final List<MemberRecord> FOUNDERS = List.of(
            MemberRecord.notStarted(1, List.of("http://a:1"), VotingStatus.VOTER),
            MemberRecord.notStarted(-2, List.of("http://b:2", "http://b:1"), VotingStatus.VOTER));

    private final MemoryDirectory home = new MemoryDirectory();
    private Store store = founded(home);
    private long index = 1;

    private static Store founded(MemoryDirectory home) {
        Store store = Store.open(home.open());
        store.bootstrap(1, 1, FOUNDERS);
        store.configuration(new byte[] {1}, Set.of(1L, -2L));
        store.publish();
        return store;
    }

    private CommandResult apply(Command command) {
        CommandResult commandResult = store.apply(1, ++index, List.of(command)).getFirst();
        store.publish();
        return commandResult;
    }

    private void assertRefused(Command command, Failure failure) {
        MembershipState before = store.membership();
        assertThat(apply(command))
                .isInstanceOfSatisfying(
                        CommandResult.Failed.class,
                        failed -> assertThat(failed.failure()).isEqualTo(failure));
        assertThat(store.membership().members()).isEqualTo(before.members());
    }

    @Test
    void initialMembersStartWithTheSameState() {
        Store other = founded(new MemoryDirectory());
        assertThat(other.applied().stateHash()).isEqualTo(store.applied().stateHash());
        assertThat(store.applied().index()).isOne();
        assertThat(store.membership().members().get(-2L).peerUrls()).containsExactly("http://b:1", "http://b:2");
        assertThat(store.revision()).isOne();
    }

    @Test
    void everythingIsThereAgainAfterARestart() {
        apply(new MembershipChange.Add(3, List.of("http://c:3"), true, 1));
        apply(new MembershipChange.Publish(1, "one", List.of("http://elsewhere:9"), List.of("http://a:9"), "dir-1", 2));
        apply(new MembershipChange.Update(-2, List.of("http://b:7")));
        apply(new MembershipChange.Remove(3));
        MembershipState before = store.membership();
        store.flush();
        store.close();
        store = Store.open(home.open());

        assertThat(store.membership().members()).isEqualTo(before.members());
        assertThat(store.membership().removed()).containsExactly(3L);
        MemberRecord one = store.membership().member(1);
        assertThat(one)
                .isEqualTo(new MemberRecord(
                        1,
                        "one",
                        List.of("http://a:1"),
                        List.of("http://a:9"),
                        "dir-1",
                        VotingStatus.VOTER,
                        0,
                        2,
                        List.of(),
                        AuditRecord.RETENTION_MILLIS_DEFAULT));
        assertThat(store.revision()).as("members are no part of the keyspace").isOne();
    }

    @Test
    void idsAndPeerUrlsAreUnique() {
        assertRefused(new MembershipChange.Add(1, List.of("http://x:1"), false, 1), Failure.MEMBER_ID_EXISTS);
        assertRefused(new MembershipChange.Add(3, List.of("http://b:2"), false, 1), Failure.PEER_URLS_EXIST);
        assertRefused(new MembershipChange.Update(1, List.of("http://b:2")), Failure.PEER_URLS_EXIST);
        assertRefused(new MembershipChange.Update(9, List.of("http://b:2")), Failure.MEMBER_NOT_FOUND);
        apply(new MembershipChange.Remove(1));
        assertRefused(new MembershipChange.Add(1, List.of("http://x:1"), false, 1), Failure.MEMBER_ID_EXISTS);
        assertRefused(new MembershipChange.Remove(1), Failure.MEMBER_NOT_FOUND);
        // Its peer URL can be used again at once.
        assertThat(apply(new MembershipChange.Add(3, List.of("http://a:1"), false, 1)))
                .isInstanceOf(CommandResult.Done.class);
    }

    @Test
    void permanentLearnersAreLimited() {
        apply(new MembershipChange.Add(3, List.of("http://c:3"), true, 1));
        assertRefused(new MembershipChange.Add(4, List.of("http://d:4"), true, 1), Failure.TOO_MANY_LEARNERS);
        assertThat(apply(new MembershipChange.Add(4, List.of("http://d:4"), false, 1)))
                .isInstanceOf(CommandResult.Done.class);
        apply(new MembershipChange.Promote(3));
        assertThat(apply(new MembershipChange.Add(5, List.of("http://e:5"), true, 1)))
                .isInstanceOf(CommandResult.Done.class);
        apply(new MembershipChange.CancelPromotion(3));
        assertThat(store.membership().learners()).isEqualTo(2);
    }

    @Test
    void aReplacedMemberStaysUntilItsReplacementIsReady() {
        assertThat(apply(new MembershipChange.Replace(-2, 5, List.of("http://b:1"))))
                .isInstanceOf(CommandResult.Done.class);
        assertThat(store.membership().member(-2)).isNotNull();
        assertThat(store.membership().member(5).replaces()).isEqualTo(-2);
        assertRefused(new MembershipChange.Replace(-2, 6, List.of("http://c:3")), Failure.MEMBER_BEING_REPLACED);
        assertRefused(new MembershipChange.Replace(9, 6, List.of("http://c:3")), Failure.MEMBER_NOT_FOUND);
        assertRefused(new MembershipChange.Replace(1, 5, List.of("http://c:3")), Failure.MEMBER_ID_EXISTS);
        assertRefused(new MembershipChange.Replace(1, 6, List.of("http://b:1")), Failure.PEER_URLS_EXIST);

        store.configuration(new byte[] {2}, Set.of(1L, -2L, 5L));
        store.publish();
        assertThat(store.membership().member(-2)).as("still taking part").isNotNull();

        store.configuration(new byte[] {2}, Set.of(1L, 5L));
        store.publish();
        store.flush();
        store.close();
        store = Store.open(home.open());
        assertThat(store.membership().members()).containsOnlyKeys(1L, 5L);
        assertThat(store.membership().removed()).containsExactly(-2L);
        assertThat(store.membership().member(5).replaces()).isZero();
    }

    @Test
    void aCancelledReplacementLeavesTheOldMember() {
        apply(new MembershipChange.Replace(-2, 5, List.of("http://b:1")));
        apply(new MembershipChange.Remove(5));
        store.configuration(new byte[] {2}, Set.of(1L, -2L));
        store.publish();
        assertThat(store.membership().members()).containsOnlyKeys(1L, -2L);
        assertThat(store.membership().removed()).containsExactly(5L);
        assertThat(apply(new MembershipChange.Replace(-2, 6, List.of("http://b:1"))))
                .isInstanceOf(CommandResult.Done.class);
    }

    @Test
    void aRemovedMemberCannotRejoin() {
        apply(new MembershipChange.Remove(-2));
        assertThat(store.membership().members()).containsKey(-2L);
        store.configuration(new byte[] {2}, Set.of(1L));
        store.publish();
        assertThat(store.membership().members()).containsOnlyKeys(1L);
        apply(new MembershipChange.Publish(-2, "two", List.of("http://b:1"), List.of(), "dir-2", 1));
        assertThat(store.membership().members()).containsOnlyKeys(1L);
        assertThat(store.membership().removed()).containsExactly(-2L);
    }
}
