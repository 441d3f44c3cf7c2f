package io.althing.protocol.seata.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import org.apache.seata.core.protocol.AbstractResultMessage;
import org.apache.seata.core.protocol.MergeResultMessage;
import org.apache.seata.core.protocol.ResultCode;
import org.apache.seata.core.protocol.transaction.BranchRegisterResponse;
import org.apache.seata.serializer.seata.SeataSerializer;
import org.junit.jupiter.api.Test;

class FrameTest {
    /// A client of version 1.7 drops a merged response whose inner length is too large.
    @Test
    void aMergedResponseHasTheBytesOfSeatasOwnSerializer() {
        var response = new BranchRegisterResponse();
        response.setResultCode(ResultCode.Success);
        var merged = new MergeResultMessage();
        merged.setMsgs(new AbstractResultMessage[] {response});

        byte[] body = ByteBufUtil.getBytes(
                new Frame(Frame.Type.RESPONSE, 1, merged).encode().skipBytes(Frame.HEAD_BYTES));

        assertThat(body).isEqualTo(new SeataSerializer(Frame.VERSION).serialize(merged));
    }
}
