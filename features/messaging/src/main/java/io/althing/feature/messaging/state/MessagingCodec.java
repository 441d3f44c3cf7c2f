package io.althing.feature.messaging.state;

import io.althing.feature.messaging.state.entry.RecordCodec;
import io.althing.feature.messaging.state.model.Handle;
import io.althing.store.command.Command;
import io.althing.store.data.ByteReader;
import io.althing.store.data.ByteWriter;
import io.althing.store.data.Bytes;
import io.althing.store.data.Flags;
import java.util.List;

/// Requests as bytes in the log. The format is on disk: numbers are never reused, a changed set of
/// fields gets a new number, and an unknown one is an error.
final class MessagingCodec {
    private static final int SAVE_TOPIC = 1;
    private static final int DELETE_TOPIC = 2;
    private static final int SAVE_GROUP = 3;
    private static final int DELETE_GROUP = 4;
    private static final int PUBLISH = 5;
    private static final int PREPARE_WITHOUT_SENDER = 6;
    private static final int END_PREPARED = 7;
    private static final int TAKE_CHECK = 8;
    private static final int CANCEL_SCHEDULED = 9;
    private static final int TAKE = 10;
    private static final int STOP_WAITING = 11;
    private static final int ACKNOWLEDGE = 12;
    private static final int REJECT = 13;
    private static final int EXTEND = 14;
    private static final int GIVE_UP = 15;
    private static final int SEEK_TIME = 16;
    private static final int SEEK_OFFSET = 17;
    private static final int REPLAY_DEAD_LETTERS = 18;
    private static final int RUN_DUE = 19;
    private static final int GIVE_BACK = 20;
    private static final int PREPARE = 21;

    private MessagingCodec() {}

    static Command.ModuleRequest command(MessagingRequest request) {
        var out = new ByteWriter(256).writeVarint(request.nowMillis());
        RecordCodec.writeAll(out, request.operations(), operation -> write(out, operation));
        // What is stored can be consumed, and its retention shortened, while there is no space for more.
        boolean takesSpace = request.operations().stream()
                .anyMatch(each -> each instanceof MessagingOperation.Publish
                        || each instanceof MessagingOperation.Prepare
                        || each instanceof MessagingOperation.SaveTopic save && save.isNew()
                        || each instanceof MessagingOperation.SaveGroup);
        return new Command.ModuleRequest(MessagingModule.NUMBER, List.of(), takesSpace, Bytes.wrap(out.toByteArray()));
    }

    private static void write(ByteWriter out, MessagingOperation operation) {
        switch (operation) {
            case MessagingOperation.OfSubscription each -> write(out, each);
            case MessagingOperation.SaveTopic(var topic, var isNew) ->
                RecordCodec.write(out.writeByte(SAVE_TOPIC), topic).writeByte(Flags.of(isNew));
            case MessagingOperation.DeleteTopic(var topic) ->
                out.writeByte(DELETE_TOPIC).writeText(topic);
            case MessagingOperation.SaveGroup(var group, var isNew) ->
                RecordCodec.write(out.writeByte(SAVE_GROUP), group).writeByte(Flags.of(isNew));
            case MessagingOperation.DeleteGroup(var group) ->
                out.writeByte(DELETE_GROUP).writeText(group);
            case MessagingOperation.Publish(var topic, var messages, var producer, var sequence, var deliverAt) -> {
                out.writeByte(PUBLISH).writeText(topic);
                RecordCodec.writeAll(out, messages, each -> RecordCodec.write(out, each));
                out.writeText(producer).writeVarint(sequence).writeVarint(deliverAt);
            }
            case MessagingOperation.Prepare(var id, var topic, var message, var checkAfter, var sender) ->
                RecordCodec.write(out.writeByte(PREPARE).writeText(id).writeText(topic), message)
                        .writeVarint(checkAfter)
                        .writeText(sender);
            case MessagingOperation.EndPrepared(var id, var isCommit) ->
                out.writeByte(END_PREPARED).writeText(id).writeByte(Flags.of(isCommit));
            case MessagingOperation.TakeCheck(var id, var checks) ->
                out.writeByte(TAKE_CHECK).writeText(id).writeVarint(checks);
            case MessagingOperation.CancelScheduled(var dueMillis, var scheduled) ->
                out.writeByte(CANCEL_SCHEDULED).writeVarint(dueMillis).writeVarint(scheduled);
            case MessagingOperation.RunDue _ -> out.writeByte(RUN_DUE);
        }
    }

    private static ByteWriter begin(ByteWriter out, int number, MessagingOperation.OfSubscription operation) {
        return out.writeByte(number).writeText(operation.topic()).writeText(operation.group());
    }

    private static void write(ByteWriter out, MessagingOperation.OfSubscription operation) {
        switch (operation) {
            case MessagingOperation.Take take ->
                begin(out, TAKE, take)
                        .writeText(take.filter())
                        .writeVarint(take.messagesMax())
                        .writeVarint(take.bytesMax())
                        .writeVarint(take.expiresAfterMillis())
                        .writeByte(Flags.of(take.isWaiting()))
                        .writeVarint(take.lease())
                        .writeByte(Flags.of(take.endsWithLease()))
                        .writeVarint(take.id());
            case MessagingOperation.StopWaiting stop ->
                begin(out, STOP_WAITING, stop).writeVarint(stop.id());
            case MessagingOperation.Acknowledge acknowledge ->
                writeHandles(begin(out, ACKNOWLEDGE, acknowledge), acknowledge.handles());
            case MessagingOperation.Reject reject ->
                writeHandles(begin(out, REJECT, reject), reject.handles()).writeVarint(reject.delayMillis() + 1);
            case MessagingOperation.Extend extend ->
                writeHandles(begin(out, EXTEND, extend), List.of(extend.handle()))
                        .writeVarint(extend.expiresAfterMillis());
            case MessagingOperation.GiveBack back -> writeHandles(begin(out, GIVE_BACK, back), back.handles());
            case MessagingOperation.GiveUp giveUp -> writeHandles(begin(out, GIVE_UP, giveUp), giveUp.handles());
            case MessagingOperation.SeekTime seek -> begin(out, SEEK_TIME, seek).writeVarint(seek.toMillis());
            case MessagingOperation.SeekOffset seek ->
                begin(out, SEEK_OFFSET, seek).writeVarint(seek.queue()).writeVarint(seek.offset());
            case MessagingOperation.ReplayDeadLetters replay ->
                begin(out, REPLAY_DEAD_LETTERS, replay)
                        .writeVarint(replay.fromOffset())
                        .writeVarint(replay.countMax());
        }
    }

    private static ByteWriter writeHandles(ByteWriter out, List<Handle> handles) {
        RecordCodec.writeAll(
                out,
                handles,
                each -> RecordCodec.writePosition(out.writeVarint(each.delivery()), each.position())
                        .writeVarint(each.expiresMillis()));
        return out;
    }

    private static List<Handle> readHandles(ByteReader in) {
        return RecordCodec.readAll(
                in, each -> new Handle(each.readVarint(), RecordCodec.readPosition(each), each.readVarint()));
    }

    static MessagingRequest decode(Command.ModuleRequest moduleRequest) {
        var in = new ByteReader(moduleRequest.request().array());
        long nowMillis = in.readVarint();
        var operations = RecordCodec.readAll(in, MessagingCodec::readOperation);
        in.requireEnd();
        return new MessagingRequest(nowMillis, operations);
    }

    private static MessagingOperation readOperation(ByteReader in) {
        int number = in.readByte();
        return switch (number) {
            case SAVE_TOPIC -> new MessagingOperation.SaveTopic(RecordCodec.readTopic(in), RecordCodec.readFlag(in));
            case DELETE_TOPIC -> new MessagingOperation.DeleteTopic(in.readText());
            case SAVE_GROUP -> new MessagingOperation.SaveGroup(RecordCodec.readGroup(in), RecordCodec.readFlag(in));
            case DELETE_GROUP -> new MessagingOperation.DeleteGroup(in.readText());
            case PUBLISH ->
                new MessagingOperation.Publish(
                        in.readText(),
                        RecordCodec.readAll(in, RecordCodec::readMessage),
                        in.readText(),
                        in.readVarint(),
                        in.readVarint());
            case PREPARE, PREPARE_WITHOUT_SENDER ->
                new MessagingOperation.Prepare(
                        in.readText(),
                        in.readText(),
                        RecordCodec.readMessage(in),
                        in.readVarint(),
                        number == PREPARE ? in.readText() : "");
            case END_PREPARED -> new MessagingOperation.EndPrepared(in.readText(), RecordCodec.readFlag(in));
            case TAKE_CHECK -> new MessagingOperation.TakeCheck(in.readText(), (int) in.readVarint());
            case CANCEL_SCHEDULED -> new MessagingOperation.CancelScheduled(in.readVarint(), in.readVarint());
            case RUN_DUE -> new MessagingOperation.RunDue();
            default -> readOfSubscription(number, in);
        };
    }

    private static MessagingOperation readOfSubscription(int number, ByteReader in) {
        if (number < TAKE || number > REPLAY_DEAD_LETTERS && number != GIVE_BACK) {
            throw new IllegalArgumentException("unknown operation of messaging: " + number);
        }
        String topic = in.readText();
        String group = in.readText();
        return switch (number) {
            case TAKE ->
                new MessagingOperation.Take(
                        topic,
                        group,
                        in.readText(),
                        (int) in.readVarint(),
                        (int) in.readVarint(),
                        in.readVarint(),
                        RecordCodec.readFlag(in),
                        in.readVarint(),
                        RecordCodec.readFlag(in),
                        in.readVarint());
            case STOP_WAITING -> new MessagingOperation.StopWaiting(topic, group, in.readVarint());
            case ACKNOWLEDGE -> new MessagingOperation.Acknowledge(topic, group, readHandles(in));
            case REJECT -> new MessagingOperation.Reject(topic, group, readHandles(in), in.readVarint() - 1);
            case EXTEND ->
                new MessagingOperation.Extend(topic, group, readHandles(in).getFirst(), in.readVarint());
            case GIVE_BACK -> new MessagingOperation.GiveBack(topic, group, readHandles(in));
            case GIVE_UP -> new MessagingOperation.GiveUp(topic, group, readHandles(in));
            case SEEK_TIME -> new MessagingOperation.SeekTime(topic, group, in.readVarint());
            case SEEK_OFFSET -> new MessagingOperation.SeekOffset(topic, group, (int) in.readVarint(), in.readVarint());
            default -> new MessagingOperation.ReplayDeadLetters(topic, group, in.readVarint(), (int) in.readVarint());
        };
    }
}
