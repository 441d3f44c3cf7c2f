package io.althing.feature.consul.state;

import static io.althing.feature.consul.state.ConsulFixture.at;
import static io.althing.feature.consul.state.ConsulFixture.cas;
import static io.althing.feature.consul.state.ConsulFixture.of;
import static io.althing.feature.consul.state.ConsulFixture.set;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.feature.consul.state.ConsulResponse.OperationError;
import io.althing.feature.consul.state.ConsulResponse.Reason;
import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.platform.state.Refusal;
import io.althing.store.data.Bytes;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KvTest {
    private final ConsulFixture consul = new ConsulFixture();

    @AfterEach
    void invariantsHold() {
        consul.checkInvariants();
    }

    @Test
    void aWriteThatChangesNothingKeepsTheRevision() {
        consul.done(set("a", "1"));
        var first = consul.entry("a");
        consul.done(set("b", "1"));
        var written = consul.done(set("a", "1")).getFirst().getFirst();

        assertThat(consul.entry("a")).isEqualTo(first);
        assertThat(written.changeRevision()).isEqualTo(first.changeRevision());

        consul.done(new KvOperation(Verb.SET, "a", Bytes.utf8("1"), 42, 0, null));
        assertThat(consul.entry("a").flags()).isEqualTo(42);
        assertThat(consul.entry("a").changeRevision()).isGreaterThan(first.changeRevision());
        assertThat(consul.entry("a").createRevision()).isEqualTo(first.createRevision());
    }

    @Test
    void checkAndSetComparesTheChangeRevision() {
        consul.done(cas("a", "1", 0));
        assertThat(consul.error(cas("a", "2", 0))).isEqualTo(Reason.CHANGED);
        assertThat(consul.error(cas("missing", "2", 5))).isEqualTo(Reason.CHANGED);
        consul.done(cas("a", "2", consul.entry("a").changeRevision()));
        assertThat(consul.entry("a").value()).isEqualTo(Bytes.utf8("2"));
    }

    @Test
    void checkAndDeleteAcceptsAMissingKey() {
        consul.done(set("a", "1"));
        assertThat(consul.error(at(Verb.DELETE_CAS, "a", 0))).isEqualTo(Reason.CHANGED);
        consul.done(at(Verb.DELETE_CAS, "a", consul.entry("a").changeRevision()));
        assertThat(consul.view().entry("a")).isNull();
        consul.done(at(Verb.DELETE_CAS, "a", 77));
    }

    @Test
    void aTransactionWithErrorsChangesNothingAndNamesAll() {
        consul.done(set("a", "1"));

        var errors = consul.errors(
                set("b", "1"), of(Verb.GET, "c"), of(Verb.GET, "b"), of(Verb.CHECK_NOT_EXISTS, "a"), set("c", "1"));

        assertThat(errors)
                .containsExactly(
                        new OperationError(1, new Refusal(Reason.NO_SUCH_KEY, "key \"c\" doesn't exist")),
                        new OperationError(3, new Refusal(Reason.KEY_EXISTS, "key \"a\" exists")));
        assertThat(consul.view().keys("", "")).containsExactly("a");
    }

    @Test
    void onlyReadsOfATransactionReturnValues() {
        consul.done(set("a/1", "x"), set("a/2", "y"));

        var results = consul.done(
                set("b", "z"),
                of(Verb.GET_TREE, "a/"),
                of(Verb.GET_OR_EMPTY, "c"),
                at(Verb.CHECK_INDEX, "a/1", consul.entry("a/1").changeRevision()),
                of(Verb.DELETE, "a/1"),
                of(Verb.DELETE_TREE, "a"),
                of(Verb.CHECK_NOT_EXISTS, "a/2"));

        assertThat(results.stream().map(List::size)).containsExactly(1, 2, 1, 1, 0, 0, 0);
        assertThat(results.getFirst().getFirst().value()).isEqualTo(Bytes.EMPTY);
        assertThat(results.get(1).get(1).value()).isEqualTo(Bytes.utf8("y"));
        assertThat(results.get(2).getFirst().createRevision()).isZero();
        assertThat(results.get(3).getFirst().value()).isEqualTo(Bytes.EMPTY);
        assertThat(consul.view().keys("", "")).containsExactly("b");
    }

    @Test
    void keysAreFoldedAtTheSeparator() {
        consul.done(set("a", ""), set("a/b", ""), set("a/b/c", ""), set("a/d/e", ""), set("a/d/f", ""), set("b/", ""));

        assertThat(consul.view().keys("", "/")).containsExactly("a", "a/", "b/");
        assertThat(consul.view().keys("a/", "/")).containsExactly("a/b", "a/b/", "a/d/");
        assertThat(consul.view().keys("a/d", "")).containsExactly("a/d/e", "a/d/f");
        assertThat(consul.view().keys("x", "/")).isEmpty();
    }

    @Test
    void theRevisionOfAPrefixGrowsWithItsDeletionsAndIgnoresOtherFolders() {
        consul.done(set("a/1", ""), set("a/2", ""), set("b/1", ""));
        long before = consul.view().revisionOfKeys("a/");

        consul.done(set("b/2", ""));
        consul.done(of(Verb.DELETE, "b/1"));
        assertThat(consul.view().revisionOfKeys("a/")).isEqualTo(before);

        consul.done(of(Verb.DELETE, "a/2"));
        long after = consul.view().revisionOfKeys("a/");
        assertThat(after).isGreaterThan(before);
        assertThat(consul.view().revisionOfKeys("a/2")).isEqualTo(after);
        assertThat(consul.view().revisionOfKeys("")).isEqualTo(after);
        assertThat(consul.view().revisionOfKey("a/2")).isEqualTo(after);
        assertThat(consul.view().revisionOfKey("a/1")).isLessThan(after);

        consul.done(of(Verb.DELETE_TREE, ""));
        assertThat(consul.view().revisionOfKeys("a/")).isGreaterThan(after);
    }

    @Test
    void deletionsInManyFoldersTakeLimitedSpace() {
        consul.done(set("kept/1", ""), set("kept/2", ""));
        consul.done(of(Verb.DELETE, "kept/1"));
        for (int i = 0; i < 2 * KvWriter.DELETION_FOLDERS_MAX; i++) {
            consul.done(set(i + "/a", ""), of(Verb.GET, "kept/2"));
            consul.done(of(Verb.DELETE, i + "/a"));
        }
        consul.checkInvariants();
        assertThat(consul.view().revisionOfKeys("0/")).isPositive();
    }

    @Test
    void tooLargeRequestsAreRefusedBeforeTheyAreWritten() {
        var large = new KvOperation(Verb.SET, "a", Bytes.wrap(new byte[ConsulRequest.VALUE_BYTES_MAX + 1]), 0, 0, null);
        assertThatThrownBy(() -> consul.done(large)).hasMessageContaining("at most 524288");
        var many = Collections.nCopies(ConsulRequest.OPERATIONS_MAX + 1, set("a", ""));
        assertThatThrownBy(() -> consul.send(new ConsulRequest.Execute(many))).hasMessageContaining("at most 128");
    }

    @Test
    void aTreeWithAnEmptyKeyHasAnEnd() {
        consul.done(set("", "1"), set("a", "1"));
        assertThat(consul.done(of(Verb.GET_TREE, "")).getFirst()).hasSize(2);
    }
}
