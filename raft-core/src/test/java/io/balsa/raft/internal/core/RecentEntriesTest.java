package io.balsa.raft.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.storage.EntryKind;
import io.balsa.raft.storage.EntryRun;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RecentEntriesTest {
    private static EntryRun run(long first, int count) {
        return EntryRun.of(first, 1, EntryKind.COMMAND, Collections.nCopies(count, new byte[8]));
    }

    private static long bytes(List<EntryRun> runs) {
        return runs.stream().mapToLong(EntryRun::sizeBytes).sum();
    }

    @Test
    void matchesAPlainListUnderEvictionAndTruncation() {
        SplittableRandom random = new SplittableRandom(1);
        RecentEntries recent = new RecentEntries(400, Integer.MAX_VALUE);
        List<EntryRun> model = new ArrayList<>();
        long next = 1;
        for (int step = 0; step < 2000; step++) {
            EntryRun run = run(next, random.nextInt(1, 4));
            recent.append(run);
            model.add(run);
            next += run.count();
            assertSame(recent, model, random.nextLong(model.get(0).firstIndex(), next));

            long durable = next - random.nextInt(1, 30);
            recent.trim(durable);
            while (bytes(model) > 400 && model.get(0).lastIndex() <= durable) {
                model.remove(0);
            }
            if (random.nextInt(20) == 0) {
                List<EntryRun> tail = model.subList(random.nextInt(model.size()), model.size());
                next = tail.get(0).firstIndex();
                tail.clear();
                recent.truncateFrom(next);
            }
        }
    }

    private static void assertSame(RecentEntries recent, List<EntryRun> model, long index) {
        List<EntryRun> tail =
                model.stream().filter(run -> run.lastIndex() >= index).toList();
        assertThat(recent.bytes()).isEqualTo(bytes(model));
        assertThat(recent.isCached(model.get(0).firstIndex() - 1)).isFalse();
        assertThat(recent.covering(1, index))
                .isEqualTo(
                        model.stream().filter(run -> run.firstIndex() <= index).toList());
        assertThat(recent.cachedRuns(index, index + 1, 400)).isEqualTo(RecentEntries.fit(tail, index, index + 1, 400));
    }
}
