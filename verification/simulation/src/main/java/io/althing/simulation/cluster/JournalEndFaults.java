package io.althing.simulation.cluster;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Damages the last write that members had synced one second before they crash. Each of them must
/// then refuse to start, and must change no file. The files are put back afterwards, so this fault
/// may hit any number of members at once.
final class JournalEndFaults {
    private static final long SECOND = 1_000_000_000L;
    private static final SimMember.StartConditions START = new SimMember.StartConditions(1, 1_000_000, false);

    private enum Damage {
        FLIPPED_BIT,
        ZEROED_BEGINNING,
        ZEROED_END,
        TRUNCATION,
        OLDER_COPY,
        DELETION
    }

    private record Target(SimMember member, SimProcess process, Path segment, SimFile.LastSync write) {}

    private final SimScheduler scheduler;
    private final SimCluster cluster;
    private final Consumer<String> say;
    private final BooleanSupplier isResting;
    private final RandomGenerator random;

    JournalEndFaults(SimScheduler scheduler, SimCluster cluster, Consumer<String> say, BooleanSupplier isResting) {
        this.scheduler = scheduler;
        this.cluster = cluster;
        this.say = say;
        this.isResting = isResting;
        this.random = scheduler.randomness().of("journal ends", 0);
    }

    /// Notes the last writes of the victim and of the members that the bits of `others` select, and
    /// damages them a second later. Returns whether any of these members is up.
    boolean schedule(SimMember victim, long others) {
        List<Target> targets = new ArrayList<>();
        for (SimMember member : cluster.up()) {
            boolean isChosen = member.equals(victim) || (others >> (member.id.value() - 1) & 1) == 1;
            if (isChosen && !member.disk.isDamaged() && member.process() instanceof SimProcess process) {
                var newest = member.disk.segments().lastEntry();
                targets.add(new Target(
                        member, process, newest.getKey(), newest.getValue().lastSync()));
            }
        }
        long nowNanos = scheduler.nowNanos();
        scheduler.after(SECOND, () -> {
            for (Target target : targets) {
                // A paused process cannot record anything, and a compaction may have deleted the segment.
                if (!isResting.getAsBoolean()
                        && target.process.hasRunSince(nowNanos)
                        && target.member.disk.files().containsKey(target.segment)) {
                    inject(target);
                }
            }
        });
        return !targets.isEmpty();
    }

    private void inject(Target target) {
        SimMember member = target.member;
        member.crash(CrashPolicy.values()[random.nextInt(CrashPolicy.values().length)]);
        SortedMap<Path, SimFile> files = member.disk.files();
        SortedMap<Path, SimFile> intact = new TreeMap<>(files);
        Damage damage = Damage.values()[random.nextInt(Damage.values().length)];
        say.accept("damages " + target.segment + " of m" + member.id.value() + " for one start: " + damage);
        if (damage == Damage.DELETION) {
            member.disk.segments().tailMap(target.segment).keySet().forEach(files::remove);
        } else {
            files.computeIfPresent(target.segment, (_, file) -> damaged(file.content(), damage, target.write));
        }
        member.requireRefusal("a journal whose end is damaged: " + damage, START);
        files.putAll(intact);
        scheduler.after(random.nextLong(SECOND / 2), () -> {
            if (!isResting.getAsBoolean()) {
                cluster.start(member);
            }
        });
    }

    private SimFile damaged(byte[] content, Damage damage, SimFile.LastSync write) {
        int at = random.nextInt(write.from() + Integer.BYTES, write.to());
        switch (damage) {
            case FLIPPED_BIT -> content[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
            case ZEROED_BEGINNING -> Arrays.fill(content, write.from(), at, (byte) 0);
            case ZEROED_END -> Arrays.fill(content, at, content.length, (byte) 0);
            case OLDER_COPY -> Arrays.fill(content, write.from(), content.length, (byte) 0);
            case TRUNCATION, DELETION -> {}
        }
        var file = new SimFile();
        file.write(ByteBuffer.wrap(content, 0, damage == Damage.TRUNCATION ? at : content.length), 0);
        file.sync();
        return file;
    }
}
