package io.althing.bench.trial;

import io.althing.bench.client.EtcdClient;
import io.althing.bench.client.Timing;
import io.althing.bench.load.LoadProfile;
import io.althing.bench.system.BenchCluster;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseOp;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Reads many keys at once, in one response and, where the member supports it, as a stream.
/// Measures the time and the member's memory.
public final class LargeRangeTrial implements Trial {
    private static final List<Integer> LIMITS = List.of(10, 1_000, 100_000);
    private static final int KEYS_IN_ALL = 500_000;
    private static final int LEAST_TIMES = 5;
    private static final int MOST_TIMES = 200;
    private static final int ANSWER_SECONDS = 60;
    private static final double MIB = 1 << 20;

    /// The streaming range call. The client library has no type for its response, so this uses
    /// `ResponseOp`, which has the same wire format.
    private static final MethodDescriptor<RangeRequest, ResponseOp> RANGE_STREAM =
            MethodDescriptor.<RangeRequest, ResponseOp>newBuilder()
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .setFullMethodName("etcdserverpb.KV/RangeStream")
                    .setRequestMarshaller(ProtoUtils.marshaller(RangeRequest.getDefaultInstance()))
                    .setResponseMarshaller(ProtoUtils.marshaller(ResponseOp.getDefaultInstance()))
                    .build();

    @Override
    public String label() {
        return "range";
    }

    @Override
    public String title(Scale scale) {
        LoadProfile loadProfile = scale.loadProfile();
        return String.format(Locale.ROOT, "of %,d keys of %d B", loadProfile.keys(), loadProfile.valueBytes());
    }

    @Override
    public List<Measurement> run(BenchCluster benchCluster, Scale scale) throws IOException {
        long keys = scale.loadProfile().keys();
        benchCluster.fill(scale.loadProfile());
        List<Integer> limits = LIMITS.stream()
                .map(limit -> (int) Math.min(limit, keys))
                .distinct()
                .toList();
        int most = limits.getLast();
        List<Measurement> measurements = new ArrayList<>();
        try (EtcdClient etcdClient = new EtcdClient(benchCluster.endpoints().getFirst())) {
            // Streams run first, before the member has allocated memory for whole responses.
            double before = resident(benchCluster);
            boolean isStreamed = stream(etcdClient, most);
            double streamed = resident(benchCluster);
            for (int limit : limits) {
                double millis = read(etcdClient, scale.loadProfile().warmUpSeconds(), limit);
                measurements.add(Measurement.lower(String.format(Locale.ROOT, "first %,d, p50 ms", limit), millis));
            }
            measurements.add(Measurement.lower(growth("read", most), Math.max(0, resident(benchCluster) - streamed)));
            measurements.add(Measurement.lower(
                    growth("streamed", most), isStreamed ? Math.max(0, streamed - before) : Double.NaN));
        } catch (StatusRuntimeException e) {
            throw new IOException("reading many keys: " + e.getMessage(), e);
        }
        return measurements;
    }

    private static String growth(String done, int limit) {
        return String.format(Locale.ROOT, "memory growth of the member when %,d are %s, MiB", limit, done);
    }

    /// Returns the resident memory of the member that serves the reads, in MiB.
    private static double resident(BenchCluster benchCluster) throws IOException {
        return benchCluster.usage(0).residentBytes() / MIB;
    }

    private static double read(EtcdClient etcdClient, double warmUp, int limit) throws IOException {
        RangeRequest request = EtcdClient.all().setLimit(limit).build();
        AtomicInteger least = new AtomicInteger(limit);
        double millis = Timing.medianMillis(warmUp, times(limit), () -> {
            RangeResponse answer = etcdClient
                    .kv()
                    .withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS)
                    .range(request);
            least.accumulateAndGet(answer.getKvsCount(), Math::min);
        });
        requireAll(limit, least.get());
        return millis;
    }

    private static int times(int limit) {
        return Math.clamp(KEYS_IN_ALL / limit, LEAST_TIMES, MOST_TIMES);
    }

    private static void requireAll(int limit, int got) throws IOException {
        if (got != limit) {
            throw new IOException("a response has " + got + " keys, not " + limit);
        }
    }

    /// Reads the keys as a stream several times. Returns false if the member does not support that
    /// call.
    private static boolean stream(EtcdClient etcdClient, int limit) throws IOException {
        RangeRequest request = EtcdClient.all().setLimit(limit).build();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(ANSWER_SECONDS, TimeUnit.SECONDS);
        for (int i = 0; i < times(limit); i++) {
            int got = 0;
            try {
                Iterator<ResponseOp> pieces =
                        ClientCalls.blockingServerStreamingCall(etcdClient.channel(), RANGE_STREAM, options, request);
                while (pieces.hasNext()) {
                    got += pieces.next().getResponseRange().getKvsCount();
                }
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                    return false;
                }
                throw e;
            }
            requireAll(limit, got);
        }
        return true;
    }
}
