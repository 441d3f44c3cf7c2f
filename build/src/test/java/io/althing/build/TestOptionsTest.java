package io.althing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class TestOptionsTest {
    private static TestOptions parse(String... arguments) {
        return TestOptions.parse(List.of(arguments));
    }

    @Test
    void thoroughTestsRunOnlyOnRequest() {
        String withThorough = "-Dtests.excluded=jazzer";
        assertThat(parse().levelProperties()).containsExactly("-Dtests.extended.skip=true");
        assertThat(parse("--all").levelProperties()).isEmpty();
        assertThat(parse("--all", "-Dalthing.effort=2").levelProperties()).containsExactly(withThorough);
        assertThat(parse("--only", "QuorumTest").levelProperties()).containsExactly(withThorough);
    }

    @Test
    void theThoroughLevelRunsNothingElse() {
        TestOptions options = parse("--all", "--thorough");

        assertThat(options.levelProperties()).contains("-Dtests.plain.skip=true", "-Dtests.extended.tags=thorough");
        assertThat(options.hasAnalysis()).isFalse();
    }

    @Test
    void aWordIsAFolderUnlessItIsTheValueOfAnOption() {
        TestOptions options = parse("-T", "1", "-o", "features/keys");

        assertThat(options.scope()).isEqualTo(new TestOptions.Folders(List.of("features/keys")));
        assertThat(options.maven()).containsExactly("-T", "1", "-o");
        assertThat(options.hasAnalysis()).isFalse();
        assertThat(parse("--changed", "main~3").scope()).isEqualTo(new TestOptions.ChangedSince("main~3"));
    }

    @Test
    void theFirstLevelHasStaticAnalysisOnlyOnRequest() {
        assertThat(parse().hasAnalysis()).isFalse();
        assertThat(parse("--all", "features/keys").hasAnalysis()).isFalse();
        assertThat(parse("--analysis").hasAnalysis()).isTrue();
        assertThat(parse("--analysis").maven()).isEmpty();
        assertThat(parse("--changed").hasAnalysis()).isTrue();
        assertThat(parse("--all", "--strict").hasAnalysis()).isTrue();
    }

    @Test
    void twoSelectionsAreRejected() {
        assertThatThrownBy(() -> parse("core", "--only", "QuorumTest")).hasMessageStartingWith("give only one of");
    }
}
