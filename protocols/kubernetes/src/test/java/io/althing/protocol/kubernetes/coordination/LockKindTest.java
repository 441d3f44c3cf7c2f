package io.althing.protocol.kubernetes.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.store.data.Bytes;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LockKindTest {
    @Test
    void eachNameOfALockHasAnObjectNameThatFitsIntoAPathAndASelector() {
        var random = new SplittableRandom(1);
        for (int i = 0; i < 5_000; i++) {
            byte[] name = new byte[random.nextInt(1, 6)];
            random.nextBytes(name);
            String objectName = LockKind.objectName(Bytes.wrap(name));

            assertThat(objectName).matches("[!-~&&[^/%,=\\\\]]+").doesNotStartWith(".");
            assertThat(LockKind.lockName(objectName).array())
                    .as("seed 1: %s", objectName)
                    .isEqualTo(name);
        }
    }
}
