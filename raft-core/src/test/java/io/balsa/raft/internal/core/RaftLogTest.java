package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import io.balsa.raft.storage.LogEntry;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Compares the log with a plain list, under random requests from leaders of increasing terms. */
@DisplayName("RaftLogTest: The log")
class RaftLogTest {

    private static RaftLog emptyLog(LogPosition base) {
        return new RaftLog(
                new TestDisk(base)
                        .stored(NodeId.of(1), Setup.cluster(3).server(1).core().membership()),
                200);
    }

    /** Entries from a later leader that continue a prefix of {@code model}. */
    private static List<EntryRun> randomLeaderEntries(
            Random random, List<LogEntry> model, LogPosition base, long term) {
        int keep = random.nextInt(model.size() + 1);
        int from = random.nextInt(keep + 1);
        List<EntryRun> runs = new ArrayList<>();
        for (int i = from; i < keep; i++) {
            runs.add(EntryRun.of(model.get(i)));
        }
        int fresh = random.nextInt(4);
        if (fresh > 0) {
            String[] commands = new String[fresh];
            for (int i = 0; i < fresh; i++) {
                commands[i] = "c" + random.nextInt(1_000);
            }
            runs.add(Setup.run(base.index() + keep + 1, term, commands));
        }
        return runs;
    }

    /** A literal implementation of the rule in figure 3.1. */
    private static void naiveMerge(List<LogEntry> model, LogPosition base, List<EntryRun> runs) {
        for (EntryRun run : runs) {
            for (LogEntry entry : run.entries()) {
                int at = (int) (entry.index() - base.index() - 1);
                if (at < model.size() && model.get(at).term() != entry.term()) {
                    model.subList(at, model.size()).clear();
                }
                if (at == model.size()) {
                    model.add(entry);
                }
            }
        }
    }

    @Test
    @DisplayName("merges entries as in figure 3.1, and writes the same entries to disk")
    void mergesLikeAList() {
        for (long seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            LogPosition base = new LogPosition(random.nextInt(3), 1);
            RaftLog log = emptyLog(base);
            List<LogEntry> model = new ArrayList<>();
            TestDisk disk = new TestDisk(base);

            for (long term = 1, number = 1; term < 60; term++) {
                List<EntryRun> runs = randomLeaderEntries(random, model, base, term);
                log.merge(runs);
                naiveMerge(model, base, runs);
                if (random.nextBoolean()) {
                    log.takeUnwritten(number++).forEach(disk::write);
                    compare(log, model, disk);
                }
                if (random.nextInt(3) == 0) {
                    log.onPersisted(number - 1 - random.nextInt(3));
                }
            }
        }
    }

    private static void compare(RaftLog log, List<LogEntry> model, TestDisk disk) {
        assertThat(log.lastIndex()).isEqualTo(disk.lastIndex());
        for (LogEntry entry : model) {
            assertThat(log.termAt(entry.index())).isEqualTo(entry.term());
            assertThat(disk.entry(entry.index())).isEqualTo(entry);
            if (log.isCached(entry.index())) {
                EntryRun first =
                        log.cachedRuns(entry.index(), log.lastIndex(), 1).get(0);
                assertThat(first.entry(entry.index())).isEqualTo(entry);
            }
        }
    }

    @Test
    @DisplayName("returns the first truncated index, so that acknowledgements can be dropped")
    void returnsTheFirstTruncatedIndex() {
        RaftLog log = emptyLog(LogPosition.ZERO);
        log.append(Setup.run(1, 1, "a", "b", "c"));

        long withoutConflict = log.merge(List.of(Setup.run(1, 1, "a", "b")));
        long withConflict = log.merge(List.of(Setup.run(2, 2, "x")));

        assertThat(withoutConflict).isEqualTo(Long.MAX_VALUE);
        assertThat(withConflict).isEqualTo(2);
    }

    @Test
    @DisplayName("does not count a write of replaced entries as durable")
    void ignoresWritesOfReplacedEntries() {
        RaftLog log = emptyLog(LogPosition.ZERO);
        log.append(Setup.run(1, 1, "a", "b", "c"));
        log.takeUnwritten(1);
        log.merge(List.of(Setup.run(2, 2, "x", "y", "z")));
        log.takeUnwritten(2);

        log.onPersisted(1);
        long durableAfterFirstWrite = log.durableIndex();
        log.onPersisted(2);

        assertThat(durableAfterFirstWrite).isEqualTo(1);
        assertThat(log.durableIndex()).isEqualTo(4);
    }

    @Test
    @DisplayName("lowers the durable index when durable entries are replaced")
    void lowersTheDurableIndex() {
        RaftLog log = emptyLog(LogPosition.ZERO);
        log.append(Setup.run(1, 1, "a", "b", "c"));
        log.takeUnwritten(1);
        log.onPersisted(1);

        log.merge(List.of(Setup.run(2, 2, "x", "y")));

        assertThat(log.durableIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("throws rather than replace a committed entry")
    void keepsCommittedEntries() {
        RaftLog log = emptyLog(LogPosition.ZERO);
        log.append(Setup.run(1, 1, "a", "b"));
        log.commitTo(2);

        assertThatThrownBy(() -> log.merge(List.of(Setup.run(2, 2, "x")))).isInstanceOf(SafetyViolation.class);
    }

    @Test
    @DisplayName("uses its latest membership, and restores the previous one on truncation")
    void restoresAMembershipOnTruncation() {
        RaftLog log = emptyLog(LogPosition.ZERO);
        byte[] five = Setup.cluster(5).server(1).core().membership().encode();
        log.append(Setup.run(1, 1, "a"));
        log.append(EntryRun.of(2, 1, EntryKind.MEMBERSHIP, List.of(five)));
        int before = log.membership().members().size();

        log.merge(List.of(Setup.run(2, 2, "x")));

        assertThat(before).isEqualTo(5);
        assertThat(log.membership().members()).hasSize(3);
        assertThat(log.membershipIndex()).isZero();
    }

    @Test
    @DisplayName("recovers its membership from the storage")
    void recoversItsMembership() {
        TestDisk disk = new TestDisk(LogPosition.ZERO);
        byte[] four = Setup.membership(Set.of(1L, 2L, 3L), Set.of(), Set.of(4L)).encode();
        disk.write(EntryRun.of(1, 1, EntryKind.MEMBERSHIP, List.of(four)));
        disk.write(Setup.run(2, 1, "a"));

        RaftLog log = new RaftLog(
                disk.stored(NodeId.of(1), Setup.cluster(3).server(1).core().membership()), 200);

        assertThat(log.membership().members()).hasSize(4);
        assertThat(log.membershipIndex()).isEqualTo(1);
    }

    @Test
    @DisplayName("returns the whole runs that hold newly committed entries, so a partly committed run comes again")
    void returnsTheRunsWithNewlyCommittedEntries() {
        RaftLog log = emptyLog(LogPosition.ZERO);
        log.append(Setup.run(1, 1, "a", "b", "c"));
        log.append(Setup.run(4, 1, "d"));

        log.commitTo(2);
        List<EntryRun> first = log.takeCommitted();
        log.commitTo(4);
        List<EntryRun> second = log.takeCommitted();

        assertThat(first).containsExactly(Setup.run(1, 1, "a", "b", "c"));
        assertThat(second).containsExactly(Setup.run(1, 1, "a", "b", "c"), Setup.run(4, 1, "d"));
        assertThat(log.hasNewlyCommitted()).isFalse();
    }
}
