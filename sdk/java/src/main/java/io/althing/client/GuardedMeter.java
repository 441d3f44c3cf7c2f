package io.althing.client;

import io.althing.client.log.UserCode;
import io.althing.client.rpc.CallMeter;

/// Keeps the failures of an application's meter away from the requests and streams that it measures.
record GuardedMeter(CallMeter meter) implements CallMeter {
    private static final String NAME = "the meter of the client";

    @Override
    public void ended(String method, Result result, long nanos) {
        UserCode.run(NAME, () -> meter.ended(method, result, nanos));
    }

    @Override
    public void retried(String method) {
        UserCode.run(NAME, () -> meter.retried(method));
    }

    @Override
    public void sent(String topic, int count) {
        UserCode.run(NAME, () -> meter.sent(topic, count));
    }

    @Override
    public void received(String topic, String group, int attempt, long lagMillis) {
        UserCode.run(NAME, () -> meter.received(topic, group, attempt, lagMillis));
    }

    @Override
    public void processed(String topic, String group, Result result, long nanos) {
        UserCode.run(NAME, () -> meter.processed(topic, group, result, nanos));
    }

    @Override
    public void creditChanged(String topic, String group, long messages, long bytes) {
        UserCode.run(NAME, () -> meter.creditChanged(topic, group, messages, bytes));
    }
}
