package io.althing.protocol.rocketmq;

import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// The telemetry stream of a client.
final class TelemetryClient implements StreamObserver<TelemetryCommand>, AutoCloseable {
    private final BlockingQueue<TelemetryCommand> received = new LinkedBlockingQueue<>();
    private final StreamObserver<TelemetryCommand> requests;

    TelemetryClient(RocketMqFixture fixture, Settings settings) {
        this(fixture, "client", settings);
    }

    TelemetryClient(RocketMqFixture fixture, String id, Settings settings) {
        requests = fixture.asyncClient(id).telemetry(this);
        requests.onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
    }

    TelemetryCommand next() throws InterruptedException {
        return received.poll(60, TimeUnit.SECONDS);
    }

    @Override
    public void onNext(TelemetryCommand command) {
        received.add(command);
    }

    @Override
    public void onError(Throwable cause) {}

    @Override
    public void onCompleted() {
        received.add(TelemetryCommand.getDefaultInstance());
    }

    @Override
    public void close() {
        requests.onCompleted();
    }
}
