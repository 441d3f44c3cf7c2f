package io.althing.stacks.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.althing.format.hcl.value.Refinement;
import io.althing.format.hcl.value.Type;
import java.math.BigDecimal;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import tfplugin6.Tfplugin6.DynamicValue;

class WireValuesTest {
    private static Refinement decode(String hex, Type type) {
        ByteString bytes = ByteString.copyFrom(HexFormat.ofDelimiter(" ").parseHex(hex));
        return WireValues.decode(DynamicValue.newBuilder().setMsgpack(bytes).build(), type)
                .refinement();
    }

    @Test
    void theRefinementsOfAProvidersUnknownValueAreKept() {
        assertThat(decode("d4 00 00", Type.STRING)).isEqualTo(Refinement.NONE);
        assertThat(decode("c7 09 0c 83 01 c2 02 a2 69 2d 63 c0", Type.STRING))
                .isEqualTo(new Refinement(true, "i-", null, null));
        assertThat(decode("c7 09 0c 82 03 92 01 c3 04 92 0a c2", Type.NUMBER))
                .isEqualTo(new Refinement(false, "", BigDecimal.ONE, BigDecimal.TEN));
    }
}
