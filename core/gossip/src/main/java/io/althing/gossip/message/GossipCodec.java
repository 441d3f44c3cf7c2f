package io.althing.gossip.message;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// Encodes and decodes gossip messages and tables of agents. A number is a varint with seven bits
/// per byte. A text is one byte for its length, followed by its UTF-8 bytes.
public final class GossipCodec {
    private static final int PING = 1;
    private static final int PROBE_REQUEST = 2;
    private static final int ACK = 3;
    private static final int NACK = 4;
    private static final int UPDATE = 5;
    private static final int FAILURE_VOTE = 6;

    private GossipCodec() {}

    /// The number of bytes that [#encode] uses for a message.
    public static int sizeBytes(GossipMessage message) {
        return 1
                + switch (message) {
                    case GossipMessage.Ping(var sequence, var target) ->
                        WireText.sizeBytes(sequence) + WireText.sizeBytes(target);
                    case GossipMessage.ProbeRequest(var sequence, var target, var address) ->
                        WireText.sizeBytes(sequence) + WireText.sizeBytes(target) + WireText.sizeBytes(address);
                    case GossipMessage.Ack(var sequence) -> WireText.sizeBytes(sequence);
                    case GossipMessage.Nack(var sequence) -> WireText.sizeBytes(sequence);
                    case GossipMessage.Update(var agent, var from) -> sizeBytes(agent) + WireText.sizeBytes(from);
                    case GossipMessage.FailureVote(var failed, var incarnation, var witness) ->
                        WireText.sizeBytes(failed) + WireText.sizeBytes(incarnation) + WireText.sizeBytes(witness);
                };
    }

    public static int sizeBytes(Agent agent) {
        return WireText.sizeBytes(agent.name())
                + WireText.sizeBytes(agent.address())
                + WireText.sizeBytes(agent.incarnation())
                + 1;
    }

    public static byte[] encode(List<GossipMessage> messages) {
        ByteBuffer out = ByteBuffer.allocate(
                messages.stream().mapToInt(GossipCodec::sizeBytes).sum());
        messages.forEach(message -> write(message, out));
        return out.array();
    }

    private static void write(GossipMessage message, ByteBuffer out) {
        switch (message) {
            case GossipMessage.Ping(var sequence, var target) -> {
                WireText.write(sequence, out.put((byte) PING));
                WireText.write(target, out);
            }
            case GossipMessage.ProbeRequest(var sequence, var target, var address) -> {
                WireText.write(sequence, out.put((byte) PROBE_REQUEST));
                WireText.write(target, out);
                WireText.write(address, out);
            }
            case GossipMessage.Ack(var sequence) -> WireText.write(sequence, out.put((byte) ACK));
            case GossipMessage.Nack(var sequence) -> WireText.write(sequence, out.put((byte) NACK));
            case GossipMessage.Update(var agent, var from) -> {
                write(agent, out.put((byte) UPDATE));
                WireText.write(from, out);
            }
            case GossipMessage.FailureVote(var failed, var incarnation, var witness) -> {
                WireText.write(failed, out.put((byte) FAILURE_VOTE));
                WireText.write(incarnation, out);
                WireText.write(witness, out);
            }
        }
    }

    private static void write(Agent agent, ByteBuffer out) {
        WireText.write(agent.name(), out);
        WireText.write(agent.address(), out);
        WireText.write(agent.incarnation(), out);
        out.put((byte) agent.status().ordinal());
    }

    public static List<GossipMessage> decode(byte[] packet) throws MalformedPacketException {
        ByteBuffer in = ByteBuffer.wrap(packet);
        List<GossipMessage> messages = new ArrayList<>();
        while (in.hasRemaining()) {
            messages.add(readMessage(in));
        }
        return messages;
    }

    private static GossipMessage readMessage(ByteBuffer in) throws MalformedPacketException {
        int kind = WireText.readByte(in);
        return switch (kind) {
            case PING -> new GossipMessage.Ping(WireText.readNumber(in), WireText.readText(in));
            case PROBE_REQUEST ->
                new GossipMessage.ProbeRequest(WireText.readNumber(in), WireText.readText(in), WireText.readText(in));
            case ACK -> new GossipMessage.Ack(WireText.readNumber(in));
            case NACK -> new GossipMessage.Nack(WireText.readNumber(in));
            case UPDATE -> new GossipMessage.Update(readAgent(in), WireText.readText(in));
            case FAILURE_VOTE ->
                new GossipMessage.FailureVote(WireText.readText(in), WireText.readNumber(in), WireText.readText(in));
            default -> throw new MalformedPacketException("unknown kind of message: " + kind);
        };
    }

    private static Agent readAgent(ByteBuffer in) throws MalformedPacketException {
        String name = WireText.readText(in);
        String address = WireText.readText(in);
        long incarnation = WireText.readNumber(in);
        int status = WireText.readByte(in);
        if (name.isEmpty() || status >= AgentStatus.values().length) {
            throw new MalformedPacketException("agent \"" + name + "\" with status " + status);
        }
        return new Agent(name, address, incarnation, AgentStatus.values()[status]);
    }

    /// Encodes what an agent knows of all agents.
    public static byte[] encodeTable(Collection<Agent> agents) {
        ByteBuffer out = ByteBuffer.allocate(
                agents.stream().mapToInt(GossipCodec::sizeBytes).sum());
        agents.forEach(agent -> write(agent, out));
        return out.array();
    }

    public static List<Agent> decodeTable(byte[] table) throws MalformedPacketException {
        ByteBuffer in = ByteBuffer.wrap(table);
        List<Agent> agents = new ArrayList<>();
        while (in.hasRemaining()) {
            agents.add(readAgent(in));
        }
        return agents;
    }
}
