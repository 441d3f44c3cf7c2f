package io.althing.platform.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.althing.journal.disk.Disk;
import io.althing.journal.disk.LocalDisk;
import io.althing.node.CrashNotes;
import io.althing.platform.SoloMember;
import io.althing.store.command.Command;
import io.althing.store.command.RangeQuery;
import io.althing.store.data.Bytes;
import io.althing.store.data.KeyRange;
import io.althing.store.module.StateMachineModules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CrashGuardTest {
    private final SoloMember member = new SoloMember(StateMachineModules.NONE);
    private long nowNanos;
    private int runs;

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        member.close();
    }

    private CrashGuard start(Path in) {
        return new CrashGuard(member, "test", new CrashNotes(new LocalDisk(), in), Runnable::run, nowNanos);
    }

    /// Returns the guard of a new run that finds the note as it was in the middle of the work.
    private CrashGuard crash(CrashGuard guard, long version) {
        Path before = directory;
        directory = before.resolve("run-" + ++runs);
        guard.run("web", version, () -> {
            try {
                Files.createDirectory(directory);
                return Files.copy(before.resolve("working-test"), directory.resolve("working-test"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return start(directory);
    }

    private void tick(CrashGuard guard) {
        nowNanos += CrashGuard.TICK_NANOS_MAX;
        guard.tick(nowNanos);
        awaitWrites();
    }

    private void awaitWrites() {
        var done = new CompletableFuture<Object>();
        member.write(new Command.CheckState(), done::complete);
        done.join();
    }

    private List<String> keys() {
        awaitWrites();
        var all = RangeQuery.of(KeyRange.prefix(Bytes.utf8("althing/crashes/")));
        return member.store().rangeUnchecked(all).pairs().stream()
                .map(pair -> pair.value().toString())
                .toList();
    }

    private static void assertHalted(CrashGuard guard, long version) {
        assertThatThrownBy(() -> guard.run("web", version, () -> "ran")).isInstanceOf(ObjectHaltedException.class);
    }

    @Test
    void oneCrashIsForgottenWhenTheWorkEnds() {
        CrashGuard guard = crash(start(directory), 7);
        tick(guard);
        assertThat(keys()).containsExactly("version=7 crashes=1");

        assertThat(guard.run("web", 7, () -> "ran")).isEqualTo("ran");
        assertThat(keys()).isEmpty();
    }

    @Test
    void twoCrashesHaltOneObjectOnAllMembersUntilItChanges() {
        CrashGuard guard = crash(crash(start(directory), 7), 7);
        assertHalted(guard, 7);
        assertHalted(start(directory), 7);

        tick(guard);
        var other = new CrashGuard(member, "test", null, Runnable::run, nowNanos);
        assertHalted(other, 7);
        assertThat(other.run("web2", 7, () -> "ran")).isEqualTo("ran");
        assertThat(other.run("web", 8, () -> "ran")).isEqualTo("ran");
        assertThat(keys()).isEmpty();
    }

    @Test
    void theCrashesOfDifferentMembersAddUp() {
        Bytes key = Bytes.utf8("althing/crashes/web ffff");
        CrashGuard guard = crash(start(directory), 7);
        member.write(new Command.Put(key, Bytes.utf8("version=7 crashes=1"), 0, false, false, false), _ -> {});
        awaitWrites();
        assertHalted(guard, 7);
    }

    private static int overflow(int depth) {
        return depth < 0 ? 0 : overflow(depth + 1) + 1;
    }

    @Test
    void anOverflowOfTheStackCountsAndAChangedObjectGetsOneMoreTry() {
        CrashGuard guard = start(directory);
        for (long version : List.of(7L, 7L, 8L)) {
            assertThatThrownBy(() -> guard.run("web", version, () -> overflow(0)))
                    .isInstanceOf(StackOverflowError.class);
        }
        assertHalted(guard, 8);
    }

    @Test
    void workThatHangsIsHaltedAndMakesTheMemberUnhealthyUntilItEnds() {
        CrashGuard guard = start(directory);
        var stuck = member.condition().apply().stuckControllers;
        guard.run("web", 7, () -> {
            // A pause of the whole process counts as one tick.
            nowNanos += CrashGuard.STUCK_NANOS;
            for (long i = 0; i < CrashGuard.STUCK_NANOS / CrashGuard.TICK_NANOS_MAX; i++) {
                assertThat(stuck).hasValue(0);
                tick(guard);
            }
            assertThat(stuck).hasValue(1);
            assertHalted(new CrashGuard(member, "test", null, Runnable::run, nowNanos), 7);
            return "late";
        });
        assertThat(stuck).hasValue(0);
        assertThat(keys()).isEmpty();
    }

    @Test
    void aHungDiskBlocksOnlyTheControllersAndIsNotBlamedOnTheObject() {
        var hangs = new CompletableFuture<Object>();
        var recovers = new CompletableFuture<Object>();
        Disk disk = (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, (_, method, arguments) -> {
                    assertThat(method.getName()).isNotEqualTo("map");
                    if (method.getName().equals("open")) {
                        hangs.complete(true);
                        recovers.join();
                    }
                    return method.invoke(new LocalDisk(), arguments);
                });
        var guard = new CrashGuard(member, "test", new CrashNotes(disk, directory), Runnable::run, nowNanos);
        var result = CompletableFuture.supplyAsync(() -> guard.run("web", 7, () -> "ran"), Thread.ofPlatform()::start);
        CompletableFuture.anyOf(hangs, result).join();

        for (long i = 0; i <= CrashGuard.STUCK_NANOS / CrashGuard.TICK_NANOS_MAX; i++) {
            tick(guard);
        }
        assertThat(member.condition().apply().stuckControllers).hasValue(0);
        assertThat(keys()).isEmpty();
        recovers.complete(true);
        assertThat(result.join()).isEqualTo("ran");
    }
}
