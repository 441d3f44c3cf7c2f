package io.althing.feature.consul.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.althing.feature.consul.state.KvOperation.Verb;
import io.althing.store.data.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Compares random operations with a model: a map, and the rules of each operation.
class KvModelTest {
    private static final List<String> KEYS = List.of("a", "a/1", "a/2", "b/1", "b/c/1");
    private static final UUID NO_SESSION = new UUID(0, 0);

    private record Entry(String value, UUID holder, long lockIndex, long revision) {}

    private final ConsulFixture consul = new ConsulFixture();
    private final TreeMap<String, Entry> model = new TreeMap<>();

    @Test
    void randomOperationsBehaveLikeTheModel() {
        long seed = Long.getLong("althing.seed", 1);
        var random = new Random(seed);
        var sessions = new ArrayList<ConsulSession>();
        for (int i = 0; i < 3_000; i++) {
            if (sessions.size() < 3) {
                sessions.add(consul.session(random.nextBoolean(), Duration.ZERO));
            }
            var session = sessions.get(random.nextInt(sessions.size()));
            if (random.nextInt(20) == 0) {
                consul.expire(session.lease());
                sessions.remove(session);
                end(session);
            } else {
                String key = KEYS.get(random.nextInt(KEYS.size()));
                var entry = model.get(key);
                long index = random.nextBoolean() || entry == null ? random.nextInt(2) : entry.revision;
                var verb = Verb.values()[random.nextInt(Verb.values().length)];
                var value = Integer.toString(random.nextInt(3));
                var operation = new KvOperation(verb, key, Bytes.utf8(value), 0, index, session.id());
                boolean isDone =
                        consul.send(new ConsulRequest.Execute(List.of(operation))) instanceof ConsulResponse.Done;
                assertThat(isDone).as("seed %s, %s", seed, operation).isEqualTo(execute(operation));
            }
            consul.checkInvariants();
            assertThat(actual()).as("seed %s", seed).isEqualTo(model);
        }
    }

    private TreeMap<String, Entry> actual() {
        var actual = new TreeMap<String, Entry>();
        for (KvEntry entry : consul.view().entries("").toList()) {
            var holder = entry.session() == null ? NO_SESSION : entry.session();
            actual.put(
                    entry.key(),
                    new Entry(entry.value().toString(), holder, entry.lockIndex(), entry.changeRevision()));
        }
        return actual;
    }

    private void end(ConsulSession session) {
        if (session.deletesKeys()) {
            model.values().removeIf(entry -> entry.holder.equals(session.id()));
        } else {
            model.replaceAll((_, entry) -> entry.holder.equals(session.id())
                    ? new Entry(entry.value, NO_SESSION, entry.lockIndex, consul.store.revision())
                    : entry);
        }
    }

    private boolean execute(KvOperation operation) {
        String key = operation.key();
        var entry = model.getOrDefault(key, new Entry("", NO_SESSION, 0, 0));
        boolean exists = model.containsKey(key);
        boolean isHeldByIt = entry.holder.equals(operation.session());
        boolean hasIndex = entry.revision == operation.index();
        return switch (operation.verb()) {
            case SET -> put(operation, entry.holder, 0);
            case CAS -> hasIndex && put(operation, entry.holder, 0);
            case LOCK ->
                (isHeldByIt || entry.holder.equals(NO_SESSION))
                        && put(operation, operation.session(), isHeldByIt ? entry.lockIndex : entry.lockIndex + 1);
            case UNLOCK -> exists && isHeldByIt && put(operation, NO_SESSION, entry.lockIndex);
            case GET -> exists;
            case GET_OR_EMPTY, GET_TREE -> true;
            case CHECK_INDEX -> exists && hasIndex;
            case CHECK_SESSION -> exists && isHeldByIt;
            case CHECK_NOT_EXISTS -> !exists;
            case DELETE -> {
                model.remove(key);
                yield true;
            }
            case DELETE_TREE -> {
                model.keySet().removeIf(each -> each.startsWith(key));
                yield true;
            }
            case DELETE_CAS -> {
                if (hasIndex) {
                    model.remove(key);
                }
                yield !exists || hasIndex;
            }
        };
    }

    private boolean put(KvOperation operation, UUID holder, long lockIndex) {
        var before = model.get(operation.key());
        var after = new Entry(operation.value().toString(), holder, lockIndex, before == null ? 0 : before.revision);
        if (!after.equals(before)) {
            model.put(operation.key(), new Entry(after.value, after.holder, after.lockIndex, consul.store.revision()));
        }
        return true;
    }
}
