package io.balsa.raft.storage.file.shared;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class WalRunsTest {

    private final SplittableRandom random = new SplittableRandom(1);
    private final WalRuns runs = new WalRuns();

    @Test
    void behavesLikeAnArrayList() {
        List<WalRun> model = new ArrayList<>();

        for (int step = 0; step < 10_000; step++) {
            int choice = random.nextInt(20);
            WalRun run = randomRun();
            if (choice == 0) {
                int from = random.nextInt(model.size() + 1);
                int to = random.nextInt(from, model.size() + 1);
                runs.subList(from, to).clear();
                model.subList(from, to).clear();
            } else if (choice == 1) {
                runs.trimToSize();
            } else if (choice < 8 && !model.isEmpty()) {
                int slot = random.nextInt(model.size());
                assertThat(runs.set(slot, run)).isEqualTo(model.set(slot, run));
            } else {
                runs.add(run);
                model.add(run);
            }

            assertThat(List.copyOf(runs)).isEqualTo(model);
        }
    }

    @Test
    void refusesToReturnARemovedRun() {
        runs.add(randomRun());

        runs.clear();

        assertThatThrownBy(() -> runs.get(0)).isInstanceOf(IndexOutOfBoundsException.class);
    }

    private WalRun randomRun() {
        return new WalRun(
                random.nextLong(),
                randomSize(),
                random.nextLong(),
                random.nextBoolean(),
                random.nextLong(),
                randomSize());
    }

    private int randomSize() {
        return switch (random.nextInt(3)) {
            case 0 -> 0;
            case 1 -> Integer.MAX_VALUE;
            default -> random.nextInt(Integer.MAX_VALUE);
        };
    }
}
