package io.althing.feature.stacks.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;

class StateComparisonTest {
    private static InputStream bytes(String json) {
        return new ByteArrayInputStream(json.replace('\'', '"').getBytes(UTF_8));
    }

    private static String state(String version, String outputs, String instances) {
        return "{'terraform_version':'" + version + "','serial':1,'lineage':'x','outputs':{" + outputs
                + "},'resources':[{'instances':[" + instances + "],'module':'module.m','type':'t','name':'n'}]}";
    }

    private static String compare(String from, String to) throws IOException {
        return StateComparison.of(() -> bytes(from), () -> bytes(to));
    }

    @Test
    void addedChangedAndRemovedValuesAreNamedByTheirPaths() throws IOException {
        String before = "{'index_key':0,'attributes':{'a':1,'b':{'c':['x']},'d':true}},{'index_key':1,'attributes':{}}";
        String after =
                "{'attributes':{'b':{'c':['y','z']},'a':1},'index_key':0},{'index_key':'k','attributes':{'a':2}}";

        assertThat(compare(state("1.11.5", "", before), state("1.11.5", "", after)))
                .isEqualTo("""
            + module.m.t.n["k"]
                + a = 2
            ~ module.m.t.n[0]
                ~ b.c[0] = "x" -> "y"
                + b.c[1] = "z"
                - d = true -> null
            - module.m.t.n[1]
            """);
    }

    @Test
    void aValueIsHiddenIfEitherStateMarksItOrItIsACopyOrIsNamedLikeASecret() throws IOException {
        String marked = "{'attributes':{'map':{'hidden1':'hidden2'},'copy':'hidden2','db_password':'hidden3','size':1},"
                + "'sensitive_attributes':[[{'type':'get_attr','value':'map'},"
                + "{'type':'index','value':{'value':'k'}}]]}";
        String unmarked =
                "{'attributes':{'map':{'hidden4':'hidden5'},'copy':'hidden6','db_password':'hidden7','size':2}}";
        String before = state("1.11.5", "'o':{'value':'hidden8','sensitive':true}", marked);
        String after = state("1.11.5", "'o':{'value':'hidden9'}", unmarked);

        assertThat(compare(before, after))
                .contains("~ map = (sensitive value)", "~ size = 1 -> 2")
                .doesNotContain("hidden");
        assertThat(compare(after, before))
                .contains("~ output.o", "~ size = 2 -> 1")
                .doesNotContain("hidden");
    }

    @Test
    void allValuesOfAVersionWithoutMarksAreHidden() throws IOException {
        assertThat(compare("{}", state("1.5.7", "", "{'attributes':{'result':'hidden'}}")))
                .isEqualTo("+ module.m.t.n\n    + result = (sensitive value)\n");
    }

    @Test
    void aCopyKeepsNumbersAndNullsAndHasTheNewSerial() throws IOException {
        String state = state("1.11.5", "", "{'attributes':{'serial':1,'big':12345678901234567890.10,'none':null}}");
        var copy = new ByteArrayOutputStream();

        StateHeader.copy(bytes(state), 7, copy);

        assertThat(copy.toString(UTF_8))
                .isEqualToIgnoringWhitespace(
                        state.replaceFirst("'serial':1", "'serial':7").replace('\'', '"'));
        assertThat(StateHeader.of(new ByteArrayInputStream(copy.toByteArray())).resources())
                .isEqualTo(1);
    }

    @Test
    void whatCannotBeLoadedOrUnderstoodIsRefused() {
        String huge = state("1.11.5", "", "{'attributes':{'a':'" + "x".repeat(9 << 20) + "'}}");
        assertThat(StateHeader.of(bytes(huge)).sizeBytes()).isEqualTo(huge.length());
        assertThatThrownBy(() -> compare("{}", huge)).hasMessageContaining("8 MiB");
        assertThatThrownBy(() -> compare("{}", "{'encrypted_data':'AA=='}")).hasMessageContaining("encrypted");
        assertThatThrownBy(() -> StateHeader.of(bytes("{'serial':1,'lineage':'x'} {}")))
                .hasMessageContaining("JSON");
        assertThatThrownBy(() -> StateHeader.of(bytes("{'a':" + "[".repeat(100_000))))
                .hasMessageContaining("JSON");
    }

    @Test
    void aSmallStateCannotExpandIntoALargeOutline() throws IOException {
        String longAddresses = state("1.11.5", "", "{},".repeat(50_000) + "{}").replace("module.m", "m".repeat(200));
        assertThatThrownBy(() -> compare("{}", longAddresses)).hasMessageContaining("characters in addresses");
        String longKey = state("1.11.5", "'o':{'value':{'" + "k".repeat(20_000) + "':1}}", "");
        assertThatThrownBy(() -> compare("{}", longKey)).hasMessageContaining("16 KiB");
        assertThat(compare("{}", state("1.11.5", "", "{" + "'deposed':1,".repeat(1_000) + "'deposed':2}")))
                .isEqualTo("+ module.m.t.n (deposed object 2)\n");
    }
}
