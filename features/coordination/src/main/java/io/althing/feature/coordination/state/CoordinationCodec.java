package io.althing.feature.coordination.state;

import io.althing.store.command.Command;
import io.althing.store.data.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Encodes requests as commands of the log. The format is on disk: numbers are never reused, a
/// changed set of fields gets a new number, and an unknown one is an error.
public final class CoordinationCodec {
    private static final int DESCRIBE_SESSION = 1;
    private static final int ACQUIRE = 2;
    private static final int RELEASE = 3;
    private static final int CANCEL = 4;
    private static final int PROCLAIM = 5;
    private static final int RESIZE = 6;
    private static final int COUNT = 7;
    private static final int TAKE_WORKER = 8;
    private static final int KEEP_WORKER = 9;
    private static final int SPEND = 10;
    private static final int DESCRIBE_SESSION_OF = 12;
    private static final int FORCE_RELEASE = 13;

    private CoordinationCodec() {}

    public static Command.ModuleRequest toCommand(CoordinationRequest coordinationRequest) {
        boolean takesSpace = coordinationRequest instanceof CoordinationRequest.Acquire
                || coordinationRequest instanceof CoordinationRequest.DescribeSession
                || coordinationRequest instanceof CoordinationRequest.ChangeCounter
                || coordinationRequest instanceof CoordinationRequest.TakePermits
                || coordinationRequest instanceof CoordinationRequest.AcquireWorkerNumber;
        return new Command.ModuleRequest(
                CoordinationModule.NUMBER, coordinationRequest.names(), takesSpace, encode(coordinationRequest));
    }

    private static Bytes encode(CoordinationRequest coordinationRequest) {
        var writer = new FieldCodec.Writer();
        switch (coordinationRequest) {
            case CoordinationRequest.DescribeSession ask -> describeSession(writer, ask);
            case CoordinationRequest.Acquire ask -> acquire(writer, ask);
            case CoordinationRequest.Release(var who, var request, var resourceRequests, var isRetry) ->
                resources(owner(writer.int32(RELEASE), who).int64(request), resourceRequests)
                        .flag(isRetry);
            case CoordinationRequest.Cancel ask -> cancel(writer, ask);
            case CoordinationRequest.Proclaim(var who, var election, var value) ->
                resources(owner(writer.int32(PROCLAIM), who), List.of(election)).bytes(value);
            case CoordinationRequest.ChangeCounter(var _, var request, var counterChange, var operand, var expected) ->
                writer.int32(COUNT)
                        .int64(request)
                        .int32(counterChange.ordinal())
                        .int64(operand)
                        .int64(expected);
            case CoordinationRequest.AcquireWorkerNumber(var who, var _, var limit) ->
                owner(writer.int32(TAKE_WORKER), who).int32(limit);
            case CoordinationRequest.RenewWorkerNumber(var who, var _, var number, var until, var isRelease) ->
                owner(writer.int32(KEEP_WORKER), who).int32(number).int64(until).flag(isRelease);
            case CoordinationRequest.TakePermits(var _, var rate, var wanted, var now) ->
                writer.int32(SPEND)
                        .int64(rate.permits())
                        .int64(rate.periodMillis())
                        .int64(rate.burst())
                        .int64(wanted)
                        .int64(now);
            case CoordinationRequest.ForceRelease ask -> forceRelease(writer, ask);
            case CoordinationRequest.ResizeSemaphore(var semaphore) ->
                resources(writer.int32(RESIZE), List.of(semaphore));
        }
        return writer.toBytes();
    }

    private static void describeSession(FieldCodec.Writer writer, CoordinationRequest.DescribeSession ask) {
        boolean hasUser = !ask.user().isEmpty();
        writer.int32(hasUser ? DESCRIBE_SESSION_OF : DESCRIBE_SESSION);
        writer.int64(ask.session()).int64(ask.lockDelaySeconds()).text(ask.label());
        if (hasUser) {
            writer.text(ask.user());
        }
    }

    private static void acquire(FieldCodec.Writer writer, CoordinationRequest.Acquire ask) {
        owner(writer.int32(ACQUIRE), ask.ownerId()).int64(ask.request());
        resources(writer, ask.resources());
        var options = ask.options();
        writer.flag(options.waits()).flag(options.barges()).int32(options.priority());
        writer.int64(options.holdSeconds()).int32(options.permits()).bytes(ask.value());
    }

    private static void cancel(FieldCodec.Writer writer, CoordinationRequest.Cancel ask) {
        owner(writer.int32(CANCEL), ask.ownerId()).int64(ask.request());
        resources(writer, ask.resources()).flag(ask.releasesIfGranted());
    }

    private static void forceRelease(FieldCodec.Writer writer, CoordinationRequest.ForceRelease ask) {
        owner(writer.int32(FORCE_RELEASE), ask.ownerId());
        resources(writer, List.of(ask.resourceRequest())).int64(ask.token()).text(ask.by());
    }

    /// @throws IllegalArgumentException if this version does not know the request
    static CoordinationRequest decode(List<Bytes> names, Bytes request) {
        var reader = new FieldCodec.Reader(request);
        int kind = reader.int32();
        CoordinationRequest coordinationRequest = switch (kind) {
            case DESCRIBE_SESSION ->
                new CoordinationRequest.DescribeSession(reader.int64(), reader.int64(), reader.text());
            case ACQUIRE ->
                new CoordinationRequest.Acquire(
                        owner(reader), reader.int64(), resources(reader, names), options(reader), reader.bytes());
            case RELEASE ->
                new CoordinationRequest.Release(owner(reader), reader.int64(), resources(reader, names), reader.flag());
            case CANCEL ->
                new CoordinationRequest.Cancel(owner(reader), reader.int64(), resources(reader, names), reader.flag());
            case DESCRIBE_SESSION_OF -> describeSessionOfUser(reader);
            case PROCLAIM ->
                new CoordinationRequest.Proclaim(
                        owner(reader), resources(reader, names).getFirst(), reader.bytes());
            case RESIZE ->
                new CoordinationRequest.ResizeSemaphore(resources(reader, names).getFirst());
            case COUNT ->
                new CoordinationRequest.ChangeCounter(
                        only(names), reader.int64(), counterChange(reader), reader.int64(), reader.int64());
            case TAKE_WORKER -> new CoordinationRequest.AcquireWorkerNumber(owner(reader), only(names), reader.int32());
            case KEEP_WORKER ->
                new CoordinationRequest.RenewWorkerNumber(
                        owner(reader), only(names), reader.int32(), reader.int64(), reader.flag());
            case SPEND ->
                new CoordinationRequest.TakePermits(
                        only(names),
                        new CoordinationRequest.Rate(reader.int64(), reader.int64(), reader.int64()),
                        reader.int64(),
                        reader.int64());
            case FORCE_RELEASE ->
                new CoordinationRequest.ForceRelease(
                        owner(reader), resources(reader, names).getFirst(), reader.int64(), reader.text());
            default -> throw new IllegalArgumentException("unknown kind of request: " + kind);
        };
        reader.end();
        return coordinationRequest;
    }

    /// Each request has only one encoding.
    private static CoordinationRequest describeSessionOfUser(FieldCodec.Reader reader) {
        var ask = new CoordinationRequest.DescribeSession(reader.int64(), reader.int64(), reader.text(), reader.text());
        if (ask.user().isEmpty()) {
            throw new IllegalArgumentException("a session with an empty user");
        }
        return ask;
    }

    private static FieldCodec.Writer owner(FieldCodec.Writer writer, OwnerId who) {
        return writer.int64(who.session()).text(who.owner());
    }

    private static OwnerId owner(FieldCodec.Reader reader) {
        return new OwnerId(reader.int64(), reader.text());
    }

    private static Bytes only(List<Bytes> names) {
        if (names.size() != 1) {
            throw new IllegalArgumentException(names.size() + " names in a request for one");
        }
        return names.getFirst();
    }

    private static CoordinationRequest.CounterChange counterChange(FieldCodec.Reader reader) {
        var counterChanges = CoordinationRequest.CounterChange.values();
        return counterChanges[reader.count(counterChanges.length - 1)];
    }

    private static CoordinationRequest.AcquireOptions options(FieldCodec.Reader reader) {
        return new CoordinationRequest.AcquireOptions(
                reader.flag(), reader.flag(), reader.int32(), reader.int64(), reader.int32());
    }

    /// Without their names, which the command holds in the same order.
    private static FieldCodec.Writer resources(FieldCodec.Writer writer, List<ResourceRequest> resourceRequests) {
        writer.int32(resourceRequests.size());
        for (ResourceRequest resourceRequest : resourceRequests) {
            writer.int32(resourceRequest.resourceType().ordinal()).int32(resourceRequest.units());
        }
        return writer;
    }

    private static List<ResourceRequest> resources(FieldCodec.Reader reader, List<Bytes> names) {
        int count = reader.count(CoordinationRequest.PARTS_MAX);
        if (count != names.size() || count == 0) {
            throw new IllegalArgumentException(count + " resources and " + names.size() + " names");
        }
        var resourceRequests = new ArrayList<ResourceRequest>(count);
        for (Bytes name : names) {
            var resourceTypes = ResourceType.values();
            int kind = reader.count(resourceTypes.length - 1);
            resourceRequests.add(new ResourceRequest(resourceTypes[kind], name, reader.int32()));
        }
        return resourceRequests;
    }

    /// An acquisition as a value of the keyspace.
    static void writeStored(FieldCodec.Writer writer, CoordinationRequest.Acquire ask) {
        writer.int32(ask.resources().size());
        ask.resources().forEach(resourceRequest -> writer.bytes(resourceRequest.name()));
        writer.bytes(encode(ask));
    }

    static CoordinationRequest.Acquire readStored(FieldCodec.Reader reader) {
        int count = reader.count(CoordinationRequest.PARTS_MAX);
        var names = new ArrayList<Bytes>(count);
        for (int i = 0; i < count; i++) {
            names.add(reader.bytes());
        }
        return (CoordinationRequest.Acquire) decode(names, reader.bytes());
    }
}
