package io.althing.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.client.kv.Bytes;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HttpCallsTest {
    private static final byte[] BODY = {1, 2};

    private static Map<String, String> headers(Call.Direction direction) {
        return Call.of("order 17%", "stock", TransactionKind.TCC, direction).headers();
    }

    private static HttpCalls.Response serve(Call.Direction direction, Reply reply) {
        return HttpCalls.serve(headers(direction)::get, BODY, call -> reply);
    }

    @Test
    void headersDescribeACallCompletely() {
        Call call = Call.of("größe 17%+", "stock", TransactionKind.TCC, Call.Direction.TRY);
        assertThat(call.headers())
                .containsEntry("Althing-Transaction", "gr%C3%B6%C3%9Fe%2017%25+")
                .containsEntry("Althing-Direction", "try");
        assertThat(HttpCalls.parse(call.headers()::get, BODY)).isEqualTo(call.input(Bytes.of(BODY)));
    }

    @Test
    void theStatusIsTheOutcome() {
        assertThat(serve(Call.Direction.FORWARD, Reply.done("7")))
                .isEqualTo(new HttpCalls.Response(200, Bytes.of("7")));
        assertThat(serve(Call.Direction.FORWARD, Reply.refused("sold out")))
                .isEqualTo(new HttpCalls.Response(409, Bytes.of("sold out")));
        assertThat(serve(Call.Direction.FORWARD, Reply.retry("busy")).status()).isEqualTo(503);
        assertThat(HttpCalls.serve(headers(Call.Direction.TRY)::get, BODY, call -> {
                    throw new IllegalStateException("a bug");
                }))
                .isEqualTo(new HttpCalls.Response(503, Bytes.of("a bug")));
    }

    @Test
    void aCheckIsAnsweredInTheBody() {
        assertThat(serve(Call.Direction.CHECK, Reply.done()))
                .isEqualTo(new HttpCalls.Response(200, Bytes.of("commit")));
        assertThat(serve(Call.Direction.CHECK, Reply.refused("no")))
                .isEqualTo(new HttpCalls.Response(200, Bytes.of("rollback")));
        assertThat(serve(Call.Direction.CHECK, Reply.retry("busy")))
                .isEqualTo(new HttpCalls.Response(200, Bytes.of("unknown")));
    }

    @Test
    void aRequestWithoutTheHeadersIsABadRequest() {
        Map<String, String> headers = new HashMap<>(headers(Call.Direction.TRY));
        headers.remove("Althing-Transaction");
        HttpCalls.Response response = HttpCalls.serve(headers::get, BODY, call -> Reply.done());
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body().utf8()).contains("Althing-Transaction");
    }
}
