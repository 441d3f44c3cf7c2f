package io.althing.architecture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.architecture.docs.LimitList;
import io.althing.platform.feature.Features;
import io.althing.platform.state.Empty;
import io.althing.platform.state.Retention;
import io.althing.platform.state.Table;
import io.althing.platform.state.TypedStateMachine;
import io.althing.store.auth.RangePermission;
import io.althing.store.command.ModuleResponse;
import io.althing.store.data.Limit;
import io.althing.store.module.KeyspaceView;
import io.althing.store.module.StateMachineModule;
import io.althing.store.module.Workspace;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Every table says what removes its rows.
class RetentionTest {
    /// The words with which a rule says that a number of rows, or their size, removes rows.
    private static final Pattern BY_NUMBER =
            Pattern.compile("(?i)oldest|newer|\\b(last|beyond|most) \\d|\\d others|\\d [KMG]iB");

    private static final Pattern DISPLACES = Pattern.compile("oldest|older .* (deleted|replaced)|deleted|forgotten");

    @Test
    void everyTableDeclaresWhatRemovesItsRows() {
        for (StateMachineModule module : Features.stateMachines().all()) {
            assertThat(module)
                    .as("a state machine without typed tables cannot declare retentions")
                    .isInstanceOf(TypedStateMachine.class);
            assertThat(((TypedStateMachine<?>) module).retentions().values())
                    .isNotEmpty()
                    .noneMatch(retention -> retention.rule().isBlank());
        }
    }

    @Test
    void aTableThatIsBoundedByANumberSaysWhyThatChangesNoResult() {
        var unexplained = new ArrayList<String>();
        for (StateMachineModule module : Features.stateMachines().all()) {
            ((TypedStateMachine<?>) module).retentions().forEach((table, retention) -> {
                boolean isBounded = retention.kind() == Retention.Kind.LIMITED
                        || BY_NUMBER.matcher(retention.rule()).find();
                if (isBounded && retention.harmless().isBlank()) {
                    unexplained.add(module.name() + ": " + table);
                }
            });
        }
        assertThat(unexplained)
                .as("Keep the rows for a time with Receipts, or give the reason with Retention.harmlessBecause")
                .isEmpty();
    }

    @Test
    void aLimitThatDisplacesOlderItemsSaysWhyThatChangesNoResult() {
        var displacing = LimitList.constants().stream()
                .filter(field -> field.getType() != Duration.class)
                .map(field -> field.getAnnotation(Limit.class))
                .filter(limit -> limit.unit() != Limit.Unit.MILLISECONDS && limit.unit() != Limit.Unit.SECONDS)
                .filter(limit -> DISPLACES.matcher(limit.beyond()).find())
                .toList();
        assertThat(displacing).isNotEmpty();
        assertThat(displacing.stream()
                        .filter(limit -> limit.harmless().isBlank())
                        .map(Limit::of))
                .as("Refuse instead, or give the reason in Limit.harmless")
                .isEmpty();
    }

    @Test
    void aTableWithoutADeclarationIsNamed() {
        var machine =
                new TypedStateMachine<Empty>(
                        200, "notes", Empty.class, List.of(Table.ofKeys(1, "leak", String.class))) {
                    @Override
                    protected ModuleResponse execute(Empty operation, Workspace keys) {
                        throw new UnsupportedOperationException();
                    }

                    @Override
                    protected List<RangePermission> permissionsOf(Empty operation, KeyspaceView keys) {
                        return List.of();
                    }
                };
        assertThatThrownBy(machine::retentions).hasMessageContaining("the table leak of notes does not say");
    }
}
