package io.althing.platform.state;

import static io.althing.platform.Notes.BY_AUTHOR;
import static io.althing.platform.Notes.NOTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.platform.Notes;
import io.althing.platform.Notes.ByAuthor;
import io.althing.platform.Notes.Note;
import io.althing.platform.Notes.Write;
import io.althing.store.Store;
import io.althing.store.command.Command;
import io.althing.store.command.CommandResult;
import io.althing.store.data.Bytes;
import io.althing.store.engine.MemoryDirectory;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModules;
import io.althing.store.module.Workspace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TableTest {
    private Consumer<Workspace> action = _ -> {};
    private final Notes notes = new Notes(keys -> action.accept(keys));
    private final Store store = Store.open(new MemoryDirectory().open(), StateMachineModules.of(notes));
    private long index;
    private long nowMillis = 1_000;

    private CommandResult apply(Command command) {
        CommandResult result =
                store.apply(1, ++index, nowMillis, List.of(command)).getFirst();
        store.publish();
        notes.checkInvariants(keys());
        return result;
    }

    private CommandResult apply(Notes.Operation operation) {
        return apply(notes.command(operation));
    }

    private void act(Consumer<Workspace> next) {
        action = next;
        apply(new Notes.Act());
    }

    private KeyspaceView keys() {
        return store.keys(notes.number());
    }

    private List<String> names(Slice<String, Note> slice) {
        return slice.keys(keys(), 100);
    }

    @Test
    void aTableThatItsStateMachineDoesNotListCannotBeWritten() {
        var forgotten = Table.ofKeys(99, "forgotten", String.class);
        act(keys -> assertThatThrownBy(() -> forgotten.add(keys, "a"))
                .hasMessageContaining("the table forgotten is written, but its state machine does not list it"));
        assertThat(forgotten.all().count(keys())).isZero();
    }

    @Test
    void anIndexFollowsPutsDeletesAndLeases() {
        apply(Command.GrantLease.ofSeconds(5, 60));
        apply(new Write("a", "ann", ""));
        apply(new Write("b", "ann", ""));
        apply(new Write("c", "ann", ""));
        apply(new Write("a", "bob", ""));
        apply(new Write("b", new Note("ann", ""), 5, 0));
        assertThat(NOTES.attachedTo(keys(), 5)).containsExactly("b");
        assertThat(BY_AUTHOR.where("ann").count(keys())).isEqualTo(2);
        apply(new Command.RevokeLease(5));
        act(keys -> NOTES.delete(keys, "c"));
        assertThat(BY_AUTHOR.all().keys(keys(), 10)).containsExactly(new ByAuthor("bob", "a"));
        assertThatThrownBy(() -> act(keys -> BY_AUTHOR.add(keys, new ByAuthor("eve", "x"))))
                .hasMessage("the index by author differs from notes");
    }

    @Test
    void twoTablesCanShareAnIndex() {
        var drafts = Table.of(200, "drafts", String.class, String.class)
                .indexedBy(BY_AUTHOR, (name, author) -> List.of(new ByAuthor(author, name)));
        drafts.isListed = true;
        apply(new Write("a", "ann", ""));
        action = keys -> drafts.put(keys, "b", "ann");
        store.apply(1, ++index, nowMillis, List.of(notes.command(new Notes.Act())));
        store.publish();
        drafts.check(keys(), List.of(NOTES, drafts));
        assertThatThrownBy(() -> drafts.check(keys(), List.of(drafts))).hasMessageContaining("differs");
    }

    @Test
    void aRefusalTakesTheChangesBack() {
        long revision = store.revision();
        var result = (CommandResult.ModuleResult) apply(new Write("a", "ann", "refuse"));
        assertThat(result.response()).isEqualTo(new Refusal(Refusal.Kind.ABORTED, "the text asks for it"));
        assertThat(store.revision()).isEqualTo(revision);
        assertThat(NOTES.contains(keys(), "a")).isFalse();
    }

    @Test
    void slicesAreNarrowedByParts() {
        List.of("a", "ab", "b", "c").forEach(name -> apply(new Write(name, "ann", name)));
        assertThat(names(NOTES.where("a"))).containsExactly("a");
        assertThat(names(NOTES.startingWith("a"))).containsExactly("a", "ab");
        assertThat(names(NOTES.all().after("a").before("c"))).containsExactly("ab", "b");
        assertThat(names(NOTES.all().beyond(NOTES.startingWith("a")))).containsExactly("b", "c");
        assertThat(names(NOTES.all().from("ab").through("c"))).containsExactly("ab", "b", "c");
        assertThat(names(NOTES.startingWith("a").from("b"))).isEmpty();
        assertThat(NOTES.all().scan(keys()).map(row -> row.value().text())).containsExactly("a", "ab", "b", "c");
    }

    @Test
    void timersAreTakenInOrderWhenTheyAreDue() {
        List.of(3, 1, 2, 9).forEach(second -> apply(new Write("n" + second, new Note("ann", ""), 0, second * 1_000L)));
        assertThat(Timer.nextMillis(Notes.EXPIRIES, keys())).isEqualTo(1_000);
        nowMillis = 3_000;
        apply(new Notes.Expire());
        assertThat(names(NOTES.all())).containsExactly("n3", "n9");
        apply(new Notes.Expire());
        assertThat(names(NOTES.all())).containsExactly("n9");
    }

    @Test
    void pagesHaveAllReadableRowsAndTheirTokensNameNoOthers() {
        act(keys -> {
            for (int i = 0; i < 2_000; i++) {
                NOTES.put(keys, "%04d".formatted(i), new Note(i % 100 == 0 ? "ann" : "bob", ""));
            }
        });
        Predicate<Row<String, Note>> mayRead = row -> row.value().author().equals("ann");
        var seen = new ArrayList<String>();
        String token = "";
        do {
            Page<String, Note> page = NOTES.all().afterToken(keys(), token).page(keys(), 5, mayRead);
            assertThat(page.rows()).hasSize(5);
            assertThat(page.token()).isIn(Page.tokenAfter(page.rows().getLast()), "");
            page.rows().forEach(row -> seen.add(row.key()));
            token = page.token();
        } while (!token.isEmpty());
        assertThat(seen).hasSize(20).isSorted().allMatch(name -> name.endsWith("00"));
        assertThatThrownBy(() -> NOTES.all().afterToken(keys(), "AgA")).hasMessageContaining("not from this list");
    }

    @Test
    void aPageEndsAmongRowsThatTheCallerMayNotReadAndItsTokenNamesNone() {
        act(keys -> IntStream.range(0, 2 * PageTokens.SCAN_MAX + 10)
                .forEach(i -> NOTES.put(keys, "hidden-%05d".formatted(i), new Note("bob", ""))));
        act(keys -> NOTES.put(keys, "mine", new Note("ann", "")));
        Predicate<Row<String, Note>> mayRead = row -> row.key().equals("mine");

        String first = NOTES.all().page(keys(), 5, mayRead).token();
        String second =
                NOTES.all().afterToken(keys(), first).page(keys(), 5, mayRead).token();
        Page<String, Note> last = NOTES.all().afterToken(keys(), second).page(keys(), 5, mayRead);

        assertThat(last.rows()).extracting(Row::key).containsExactly("mine");
        assertThat(last.token()).isEmpty();
        assertThat(new String(Base64.getUrlDecoder().decode(first.substring(1)), StandardCharsets.ISO_8859_1))
                .doesNotContain("hidden");
        assertThatThrownBy(() -> PageTokens.keyOf(first, Bytes.utf8("another secret")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aRowOfALaterLevelIsNotWrittenBeforeTheClusterHasIt() {
        assertThatThrownBy(() -> act(keys -> NOTES.since(99).put(keys, "a", new Note("ann", ""))))
                .hasMessageContaining("needs feature level 99");
    }
}
