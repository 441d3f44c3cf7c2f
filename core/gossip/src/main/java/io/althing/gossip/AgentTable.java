package io.althing.gossip;

import io.althing.gossip.message.Agent;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// All agents that one agent knows, arranged in a ring that is ordered by the hash of their names.
///
/// The table is immutable, so other threads can read it at any time. A changed table shares all but
/// one of its chunks with the old one. This keeps a simulation of 10,000 agents within memory,
/// because their tables differ little.
public final class AgentTable extends AbstractCollection<Agent> {
    public static final AgentTable EMPTY = new AgentTable(new Agent[0][], 0, 0);

    private static final int CHUNK_MAX = 64;
    private static final Comparator<String> ORDER =
            Comparator.comparingInt(AgentTable::hash).thenComparing(Comparator.naturalOrder());

    private final Agent[][] chunks;
    private final int size;
    private final int liveCount;

    private AgentTable(Agent[][] chunks, int size, int liveCount) {
        this.chunks = chunks;
        this.size = size;
        this.liveCount = liveCount;
    }

    /// Creates a table of the given agents, whose names must be distinct.
    public static AgentTable of(Collection<Agent> agents) {
        List<Agent> sorted = new ArrayList<>(agents);
        sorted.sort(Comparator.comparing(Agent::name, ORDER));
        List<Agent[]> chunks = new ArrayList<>();
        for (int from = 0; from < sorted.size(); from += CHUNK_MAX / 2) {
            chunks.add(sorted.subList(from, Math.min(sorted.size(), from + CHUNK_MAX / 2))
                    .toArray(Agent[]::new));
        }
        int live =
                (int) sorted.stream().filter(agent -> agent.status().isLive()).count();
        return new AgentTable(chunks.toArray(Agent[][]::new), sorted.size(), live);
    }

    /// Hashes a name with extra mixing, so that similar names are not adjacent in the ring. Agents
    /// whose names differ only in the last digit are often in the same rack.
    private static int hash(String name) {
        int mixed = name.hashCode() * 0x9E3779B9;
        return (mixed ^ (mixed >>> 15)) * 0x85EBCA6B;
    }

    @Override
    public int size() {
        return size;
    }

    /// Returns the number of agents that are alive or only suspected.
    public int liveCount() {
        return liveCount;
    }

    public @Nullable Agent get(String name) {
        if (size == 0) {
            return null;
        }
        Agent[] chunk = chunks[chunkOf(name)];
        int at = positionIn(chunk, name);
        return at >= 0 ? chunk[at] : null;
    }

    /// Returns a table in which this agent replaces the one with the same name.
    AgentTable with(Agent agent) {
        if (size == 0) {
            return of(List.of(agent));
        }
        int index = chunkOf(agent.name());
        Agent[] old = chunks[index];
        int at = positionIn(old, agent.name());
        int liveChange = agent.status().isLive() ? 1 : 0;
        if (at >= 0) {
            Agent[] changed = old.clone();
            changed[at] = agent;
            return replaced(
                    index, size, liveCount + liveChange - (old[at].status().isLive() ? 1 : 0), changed);
        }
        Agent[] grown = new Agent[old.length + 1];
        int insertion = -at - 1;
        System.arraycopy(old, 0, grown, 0, insertion);
        grown[insertion] = agent;
        System.arraycopy(old, insertion, grown, insertion + 1, old.length - insertion);
        if (grown.length <= CHUNK_MAX) {
            return replaced(index, size + 1, liveCount + liveChange, grown);
        }
        return replaced(
                index,
                size + 1,
                liveCount + liveChange,
                Arrays.copyOf(grown, CHUNK_MAX / 2),
                Arrays.copyOfRange(grown, CHUNK_MAX / 2, grown.length));
    }

    AgentTable without(String name) {
        Agent removed = get(name);
        if (removed == null) {
            return this;
        }
        int index = chunkOf(name);
        Agent[] rest = Arrays.stream(chunks[index])
                .filter(agent -> !agent.name().equals(name))
                .toArray(Agent[]::new);
        int live = liveCount - (removed.status().isLive() ? 1 : 0);
        return rest.length > 0 ? replaced(index, size - 1, live, rest) : replaced(index, size - 1, live);
    }

    /// Returns a table in which the chunk at `index` is replaced by `others`.
    private AgentTable replaced(int index, int newSize, int newLiveCount, Agent[]... others) {
        Agent[][] changed = new Agent[chunks.length - 1 + others.length][];
        System.arraycopy(chunks, 0, changed, 0, index);
        System.arraycopy(others, 0, changed, index, others.length);
        System.arraycopy(chunks, index + 1, changed, index + others.length, chunks.length - index - 1);
        return new AgentTable(changed, newSize, newLiveCount);
    }

    /// Returns the index of the chunk where a name belongs: the last chunk that begins at or before
    /// the name, or else the first chunk.
    private int chunkOf(String name) {
        int low = 0;
        int high = chunks.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (ORDER.compare(chunks[middle][0].name(), name) <= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /// Returns the position of the name in the chunk or, if it is missing, `-(insertion point) -
    /// 1`.
    private static int positionIn(Agent[] chunk, String name) {
        int low = 0;
        int high = chunk.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = ORDER.compare(chunk[middle].name(), name);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /// The first eligible agent at or after an index of the ring, or null if there is none.
    @Nullable
    Agent nextAt(int index, Predicate<Agent> isEligible) {
        int chunk = 0;
        int position = index;
        while (position >= chunks[chunk].length) {
            position -= chunks[chunk].length;
            chunk++;
        }
        for (int visited = 0; visited < size; visited++) {
            Agent agent = chunks[chunk][position];
            if (isEligible.test(agent)) {
                return agent;
            }
            position++;
            if (position == chunks[chunk].length) {
                position = 0;
                chunk = (chunk + 1) % chunks.length;
            }
        }
        return null;
    }

    /// Returns up to `count` eligible agents that follow the given name in the ring.
    List<Agent> successors(String name, int count, Predicate<Agent> isEligible) {
        List<Agent> found = new ArrayList<>(count);
        if (size == 0) {
            return found;
        }
        int first = chunkOf(name);
        int at = positionIn(chunks[first], name);
        int start = at >= 0 ? at + 1 : -at - 1;
        // The first chunk is visited twice: its end first, its beginning last.
        for (int i = 0; i <= chunks.length; i++) {
            Agent[] chunk = chunks[(first + i) % chunks.length];
            int end = i == chunks.length ? start : chunk.length;
            for (int j = i == 0 ? start : 0; j < end; j++) {
                if (isEligible.test(chunk[j]) && !chunk[j].name().equals(name)) {
                    found.add(chunk[j]);
                    if (found.size() == count) {
                        return found;
                    }
                }
            }
        }
        return found;
    }

    @Override
    public Iterator<Agent> iterator() {
        return Arrays.stream(chunks).flatMap(Arrays::stream).iterator();
    }
}
