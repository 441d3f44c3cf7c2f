package io.althing.feature.coordination.simulation;

import io.althing.backup.Backup;
import io.althing.backup.BackupCatalog;
import io.althing.backup.BackupException;
import io.althing.backup.RestorePlan;
import io.althing.backup.RestorePoint;
import io.althing.backup.RestoredStore;
import io.althing.node.encryption.FileCipher;
import io.althing.node.runtime.RunningMember;
import io.althing.platform.feature.Features;
import io.althing.simulation.cluster.SimMember;
import io.althing.simulation.cluster.SimScheduler;
import io.althing.store.Store;
import io.althing.store.cluster.SiteRole;
import io.althing.store.engine.MemoryDirectory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/// Lets a site or the backup storage come back empty, older, or as another cluster, and checks that
/// only such a fault takes a write away from a side. So each write that survives the faults on one
/// side exists at all times.
final class SideFaults {

    private static final long SECOND = 1_000_000_000;

    /// The disks of a site at one moment.
    ///
    /// @param promotions the number of promotions that were begun before
    private record Image(SimulatedSite.Disks disks, boolean isStandby, int promotions) {}

    final SimulatedStorage storage = new SimulatedStorage();

    /// The number of promotions that the operator has begun.
    int promotions;

    int faults;

    private final SimScheduler scheduler;
    private final List<SimulatedSite> sites;
    private final IssuedNumbers numbers;
    private final WriteChain chain;
    private final RandomGenerator random;
    private final Map<String, List<Image>> images = new TreeMap<>();
    private final List<Map<String, byte[]>> storageImages = new ArrayList<>();
    private final Map<String, BitSet> restored = new TreeMap<>();
    private BitSet backedUp = new BitSet();
    private boolean isOver;

    SideFaults(SimScheduler scheduler, List<SimulatedSite> sites, IssuedNumbers numbers) {
        this.scheduler = scheduler;
        this.sites = sites;
        this.numbers = numbers;
        this.chain = new WriteChain(scheduler, sites);
        this.random = scheduler.randomness().of("faults of sides", 0);
    }

    void start() {
        chain.step();
        everySecond();
        scheduler.after(random.nextLong(12 * SECOND), this::inject);
    }

    void stopFaults() {
        isOver = true;
        storage.isFull = false;
    }

    private void everySecond() {
        check();
        for (SimulatedSite site : sites) {
            images.computeIfAbsent(site.name, _ -> new ArrayList<>())
                    .add(new Image(site.disks(), site.role() == SiteRole.STANDBY, promotions));
            site.followOnceUsed();
        }
        storageImages.add(new TreeMap<>(storage.objects));
        scheduler.after(SECOND, this::everySecond);
    }

    private void inject() {
        if (isOver) {
            return;
        }
        // Most faults wait for the phase in which most is at stake: a standby follows its primary.
        SimulatedSite site = sites.get(random.nextInt(2));
        SimulatedSite other = sites.get(1 - sites.indexOf(site));
        if (!(site.role() == SiteRole.PRIMARY && other.isCurrentStandby()) && random.nextInt(12) > 0) {
            scheduler.after(SECOND / 3, this::inject);
            return;
        }
        switch (random.nextInt(10)) {
            case 0 -> replaceStorage(Map.of());
            case 1 -> replaceStorage(recent(storageImages));
            // This may be the backup of an earlier cluster with the same id.
            case 2 -> replaceStorage(storageImages.get(random.nextInt(storageImages.size())));
            case 3 -> empty(site, random.nextBoolean(), false);
            case 4 -> empty(site, random.nextBoolean(), !site.followsBackup);
            default -> putBack(site, recent(images.getOrDefault(site.name, List.of())));
        }
        if (random.nextBoolean()) {
            // The other sides notice nothing until the log is long again.
            sites.forEach(each -> each.isCutOff = true);
            storage.isFull = true;
            scheduler.after(random.nextLong(8 * SECOND), () -> {
                sites.forEach(each -> each.isCutOff = false);
                storage.isFull = false;
            });
        }
        scheduler.after(random.nextLong(3 * SECOND, 14 * SECOND), this::inject);
    }

    private <T> T recent(List<T> all) {
        return all.get(Math.max(0, all.size() - 1 - random.nextInt(3)));
    }

    private void putBack(SimulatedSite site, Image image) {
        before(image.isStandby && image.promotions == promotions && site.role() == SiteRole.STANDBY);
        site.replace(image.disks, faults, true);
    }

    /// Replaces a site by a cluster without data.
    ///
    /// @param isStandby whether the members have `--standby-of` from their first start
    void empty(SimulatedSite site, boolean isStandby, boolean isStranger) {
        before(isStandby && promotions == 0 && site.role() == SiteRole.STANDBY);
        site.replace(
                new SimulatedSite.Disks(site.disks().number() + (isStranger ? 2 : 0), List.of(), 0), faults, isStandby);
    }

    private void before(boolean keepsNumbers) {
        check();
        faults++;
        if (!keepsNumbers) {
            numbers.forgetUntilPromotion(sites.stream()
                    .flatMap(site -> site.cluster.up().stream())
                    .mapToLong(each ->
                            each.member().store().sites().standby().progress().completeMillis())
                    .max()
                    .orElse(0));
        }
    }

    private void replaceStorage(Map<String, byte[]> objects) {
        before(true);
        storage.load(objects);
        restored.clear();
        backedUp = writesInBackups();
    }

    /// Does what the runbook says for a backup with another history, if the cluster's data is to
    /// stay.
    void moveStoppedBackupAway(SimulatedSite site) {
        if (site.leader() instanceof RunningMember leader && leader.metrics().backup.isStopped) {
            String folder = new Backup(storage, leader.status().clusterId(), FileCipher.NONE).cluster();
            var others = new TreeMap<>(storage.objects);
            others.keySet().removeIf(name -> name.startsWith(folder));
            replaceStorage(others);
        }
    }

    void check() {
        chain.check();
        sites.forEach(this::check);
        BitSet now = writesInBackups();
        requireAll(backedUp, now, "the backup");
        backedUp = now;
    }

    private void check(SimulatedSite site) {
        for (SimMember member : site.cluster.up()) {
            Store store = member.member().store();
            if (store.applied().index() < site.checkedIndex || !member.member().isCaughtUp()) {
                continue;
            }
            BitSet found = chain.writesIn(store, site.name);
            var lost = (BitSet) site.writes.clone();
            lost.andNot(found);
            // Only a rejoin may replace writes, and the members must keep them then.
            if (!lost.isEmpty() && site.rejoins > 0) {
                site.cluster.members().stream()
                        .flatMap(each -> each.replacedStores().stream())
                        .forEach(each -> lost.andNot(writesIn(each, site)));
            }
            requireAll(lost, found, site.name);
            site.writes = found;
            site.undoneWrites.andNot(found);
            site.checkedIndex = store.applied().index();
        }
    }

    private BitSet writesIn(MemoryDirectory replaced, SimulatedSite site) {
        try (Store store = Store.open(replaced.copy().open(), Features.stateMachines())) {
            return chain.writesIn(store, "a replaced store of " + site.name);
        }
    }

    private static void requireAll(BitSet expected, BitSet found, String where) {
        var lost = (BitSet) expected.clone();
        lost.andNot(found);
        if (!lost.isEmpty()) {
            throw new AssertionError(where + " has lost the writes " + lost);
        }
    }

    /// Restores each full backup and each end of the archived log, and returns all their writes.
    private BitSet writesInBackups() {
        var all = new BitSet();
        try {
            for (Backup backup : Backup.in(storage, FileCipher.NONE)) {
                BackupCatalog catalog = backup.catalog();
                var ends = new TreeSet<Long>();
                catalog.fullBackups().keySet().forEach(full -> ends.add(full.index()));
                catalog.runs().forEach(run -> ends.add(run.lastIndex()));
                for (long index : ends) {
                    all.or(writesAt(backup, catalog, index));
                }
            }
        } catch (IOException e) {
            throw new AssertionError("the backup cannot be restored: " + e.getMessage(), e);
        }
        return all;
    }

    private BitSet writesAt(Backup backup, BackupCatalog catalog, long index) throws IOException {
        RestorePlan plan;
        try {
            plan = RestorePlan.to(new RestorePoint.Index(index), catalog);
        } catch (BackupException _) {
            // The full backup before these entries is not complete yet.
            return new BitSet();
        }
        String name = backup.cluster() + plan;
        if (restored.get(name) instanceof BitSet known) {
            return known;
        }
        try (RestoredStore store = RestoredStore.of(backup, plan, new MemoryDirectory(), Features.stateMachines())) {
            BitSet found = chain.writesIn(store.store(), "the backup");
            restored.put(name, found);
            return found;
        }
    }

    /// Gives each member of the primary a storage of its own, which its followers must report.
    void checkPrivateFolders(SimulatedSite primary) {
        primary.backUpTo(SimulatedStorage::new);
        primary.cluster.up().forEach(member -> primary.restart(member));
        boolean isReported = scheduler.run(
                60 * SECOND,
                () -> {},
                () -> primary.cluster.up().stream()
                        .anyMatch(each -> each.member().metrics().backup.isUnseen));
        if (!isReported) {
            throw new AssertionError("each member has a private folder for backups, and none reports that");
        }
    }
}
