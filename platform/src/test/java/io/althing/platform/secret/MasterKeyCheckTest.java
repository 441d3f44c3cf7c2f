package io.althing.platform.secret;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.althing.node.encryption.FileCipher;
import io.althing.platform.metrics.PrometheusText;
import io.althing.store.data.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MasterKeyCheckTest {
    private static final String FIRST = "2020-01-01 " + "A".repeat(43) + "=\n";
    private static final String FIRST_WITH_OTHER_BYTES = "2020-01-01 " + "B".repeat(42) + "A=\n";
    private static final String SECOND = "2020-02-02 " + "C".repeat(42) + "A=\n";

    private final List<StoredDataKey> stored = new ArrayList<>();

    @TempDir
    private Path directory;

    private MasterKeys open(String keys) throws IOException {
        return MasterKeys.open("file:" + Files.writeString(Files.createTempFile(directory, "", ""), keys));
    }

    private MasterKeyCheck member(String keys) throws IOException {
        return new MasterKeyCheck(open(keys), () -> stored);
    }

    private void encrypt(MasterKeyCheck member) throws IOException {
        MasterKeys keys = Objects.requireNonNull(member.guardedKeys());
        String name = keys.current();
        stored.add(new StoredDataKey("stacks", name, Bytes.wrap(keys.wrap(name, new byte[32]))));
    }

    private static String metrics(MasterKeyCheck member) {
        member.check();
        var out = new PrometheusText();
        member.writeMetrics(out);
        return out.toString();
    }

    @Test
    void aKeyWithOtherBytesIsRefusedAlsoIfTheDataIsNewerThanTheLastCheck() throws IOException {
        MasterKeyCheck wrong = member(FIRST_WITH_OTHER_BYTES);
        assertThat(metrics(wrong)).doesNotContain("unusable{");
        encrypt(member(FIRST));
        assertThatIOException().isThrownBy(() -> encrypt(wrong)).withMessageContaining("encrypts nothing");
        assertThat(metrics(wrong)).contains("unusable{master_key=\"2020-01-01\",needed_by=\"stacks\"} 1");
        assertThat(metrics(member(FIRST))).doesNotContain("unusable{");
    }

    @Test
    void aMemberWithKeysSaysSoBeforeItsFirstCheck() throws IOException {
        MasterKeyCheck member = member(FIRST);
        var before = new PrometheusText();
        member.writeMetrics(before);

        assertThat(before.toString()).contains("current{master_key=\"\",fingerprint=\"\"} 0");
        assertThat(metrics(member))
                .contains("current{master_key=\"2020-01-01\"")
                .doesNotContain("master_key=\"\"");
    }

    @Test
    void aNewKeyIsAcceptedOnlyBesideAKeyOfTheCluster() throws IOException {
        encrypt(member(FIRST));
        assertThatIOException()
                .isThrownBy(() -> encrypt(member(SECOND)))
                .withMessageContaining("lacks the cluster's master key 2020-01-01");
        encrypt(member(FIRST + SECOND));
        assertThat(stored.getLast().masterKey()).isEqualTo("2020-02-02");
    }

    @Test
    void aPlaceholderForALostKeyLetsTheClusterContinueWithANewKey() throws IOException {
        encrypt(member(FIRST));
        MasterKeyCheck member = member(FIRST_WITH_OTHER_BYTES + SECOND);
        assertThat(metrics(member)).contains("unusable{master_key=\"2020-01-01\"");
        encrypt(member);
        assertThat(stored.getLast().masterKey()).isEqualTo("2020-02-02");
    }

    /// Backups continue only after the key of the last full backup counts as retired.
    @Test
    void aLostKeyCountsAsRetiredAlthoughStoredDataStillNeedsIt() throws IOException {
        encrypt(member(FIRST));
        MasterKeyCheck member = member(FIRST_WITH_OTHER_BYTES + SECOND);
        member.check();

        assertThat(FileCipher.of(member.guardedKeys()).isRetired("2020-01-01")).isTrue();
    }

    @Test
    void aKeyThatIsMissingOrCurrentDoesNotCountAsRetired() throws IOException {
        encrypt(member(FIRST));

        assertThat(FileCipher.of(member(SECOND).guardedKeys()).isRetired("2020-01-01"))
                .isFalse();
        assertThat(FileCipher.of(member(FIRST_WITH_OTHER_BYTES).guardedKeys()).isRetired("2020-01-01"))
                .isFalse();
    }

    @Test
    void aMemberWithoutKeysNamesTheKeyThatItNeeds() throws IOException {
        encrypt(member(FIRST));
        assertThat(metrics(new MasterKeyCheck(null, () -> stored))).contains("unusable{master_key=\"2020-01-01\"");
    }

    @Test
    void theFingerprintDependsOnTheBytesOfTheKey() throws IOException {
        String fingerprint = open(FIRST).fingerprint("2020-01-01");
        assertThat(metrics(member(FIRST))).contains("fingerprint=\"" + fingerprint + "\"");
        assertThat(open(FIRST_WITH_OTHER_BYTES).fingerprint("2020-01-01")).isNotEqualTo(fingerprint);
    }
}
