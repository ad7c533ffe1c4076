package io.balsa.raft.examples.kvstore.state;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** Generates commands of all kinds on a few keys, with timestamps from skewed clocks. */
final class RandomCommands {

    private static final int KEYS = 40;

    private RandomCommands() {}

    /** Returns a random command, usually stamped close to {@code millis}. */
    static KvCommand next(SplittableRandom random, long millis) {
        KvCommand command = random.nextInt(20) == 0 ? batch(random) : simple(random);
        return random.nextInt(10) == 0
                ? command // unstamped, as when a follower forwards it
                : new KvCommand.Stamped(Math.max(0, millis + random.nextInt(-50, 50)), command);
    }

    private static KvCommand batch(SplittableRandom random) {
        return new KvCommand.Batch(List.of(simple(random), simple(random), simple(random)));
    }

    private static KvCommand simple(SplittableRandom random) {
        String key = "k" + random.nextInt(KEYS);
        Bytes value = Bytes.utf8(random.nextInt(4) == 0 ? "text" : "" + random.nextInt(3));
        return switch (random.nextInt(8)) {
            case 0 -> new KvCommand.Put(key, value);
            case 1, 2 -> new KvCommand.PutExpiring(key, random.nextInt(1, 200), value);
            case 3 -> new KvCommand.Delete(key);
            case 4 -> new KvCommand.CompareAndSet(key, Optional.of(value), Optional.of(Bytes.utf8("1")));
            case 5 -> new KvCommand.Increment(key, random.nextLong());
            case 6 -> new KvCommand.Expire(key, random.nextInt(200));
            default -> new KvCommand.Get(key);
        };
    }
}
