package io.althing.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImportReaderTest {
    private static List<ImportEntry> read(String text) throws IOException, ImportFormatException {
        List<ImportEntry> all = new ArrayList<>();
        try (ImportReader reader = new ImportReader(new StringReader(text))) {
            for (ImportEntry each = reader.next(); each != null; each = reader.next()) {
                all.add(each);
            }
        }
        return all;
    }

    private static List<String> shown(String text) throws IOException, ImportFormatException {
        return read(text).stream()
                .map(each -> each.line() + " " + each.key() + "=" + each.value() + (each.hadLease() ? " leased" : ""))
                .toList();
    }

    @Test
    void theOutputOfGetIsRead() throws Exception {
        assertThat(shown("""
                        {"key":"a","value":"1","createRevision":2,"modRevision":2,"version":1}
                        {"keyBase64":"/w==","valueBase64":"AP8=","version":1,"lease":"1f"}

                        {"value":"","key":"ä\\n"}""")).containsExactly("1 a=1", "2 0xff=0x00ff leased", "4 ä\n=");
    }

    @Test
    void theOutputOfEtcdctlAndTheGatewayIsRead() throws Exception {
        assertThat(shown("""
                        {"header":{"revision":9},"kvs":[{"key":"YQ==","create_revision":2,"value":"MQ=="},\
                        {"key":"Yg==","lease":31}],"more":true,"count":2}
                        {"header":{"revision":"9"},"kvs":[{"key":"Yw==","value":"Mw==","lease":"0"}],"count":"1"}
                        {"header":{"revision":"9"},"count":0}
                        """)).containsExactly("1 a=1", "1 b= leased", "2 c=3");
    }

    @Test
    void objectsMaySpanSeveralLines() throws Exception {
        assertThat(shown("{\n \"key\": \"a\",\n \"value\": \"1\"\n}\n{\"key\":\"b\",\"value\":\"2\"}\n"))
                .containsExactly("4 a=1", "5 b=2");
        assertThat(shown("{\"kvs\":[\n{\"key\":\"YQ==\"},\n{\"key\":\"Yg==\"}\n]}"))
                .containsExactly("2 a=", "3 b=");
    }

    @Test
    void anInputWithoutKeysHasNone() throws Exception {
        assertThat(shown("")).isEmpty();
        assertThat(shown("\n  \n")).isEmpty();
    }

    @Test
    void errorsNameTheLine() {
        String good = "{\"key\":\"a\",\"value\":\"1\"}\n";
        String[][] wrong = {
            {"hello", "line 2: invalid JSON object"},
            {"[1]", "line 2: invalid JSON object"},
            {"{\"key\":\"b\"", "line 2: the input is incomplete"},
            {"{\"key\":\"b\",\"val", "line 2: the input is incomplete"},
            {"{\"key\":\"b\"}", "line 2: the object has neither a text \"value\""},
            {"{\"value\":\"b\"}", "line 2: the object has neither a text \"key\""},
            {"{\"key\":7,\"value\":\"b\"}", "line 2: the object has neither a text \"key\""},
            {"{\"key\":\"\",\"value\":\"b\"}", "line 2: the key is empty"},
            {"{\"key\":\"b\",\"valueBase64\":\"??\"}", "line 2: \"valueBase64\" is not valid base64"},
            {"{\"key\":\"\\ud800\",\"value\":\"b\"}", "line 2: \"key\" contains an incomplete surrogate"},
            {
                "{\"key\":\"b\",\"value\":\"2\"} {\"key\":\"c\",\"value\":\"3\"}",
                "line 2: unexpected text after an object"
            },
            {"{\"key\":\"b\",\"value\":\"2\"},", "line 2: unexpected text after an object"},
            {"{\"event\":\"delete\",\"key\":\"b\"}", "line 2: this is an event"},
            {"{\"kvs\":[{\"value\":\"YQ==\"}]}", "line 2: an entry of \"kvs\" has no key"},
            {"{\"kvs\":[{\"key\":\"%\"}]}", "line 2: \"key\" is not valid base64"},
            {"\n\n{\"key\":}", "line 4: invalid JSON object"}
        };
        for (String[] each : wrong) {
            assertThatThrownBy(() -> read(good + each[0]))
                    .as(each[0])
                    .isInstanceOf(ImportFormatException.class)
                    .hasMessageStartingWith(each[1])
                    .message()
                    .doesNotContain("http", "\n");
        }
    }
}
