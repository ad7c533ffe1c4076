package io.balsa.raft.cli.host;

import io.balsa.raft.fuzzing.Target;
import java.util.stream.IntStream;

/** The parser of the group ranges on a command line. */
public final class GroupTargets {

    private static final int CHECKED_IDS = 1000;

    private GroupTargets() {}

    public static Target<?> ranges() {
        return Target.ofText("group-ranges", GroupIds::parse)
                .throwing(IllegalArgumentException.class)
                .checking((input, ids) -> requireAscending(ids))
                .seededWith("7", "0-9, 5-20,200", "0-999999", "2147483646-2147483647");
    }

    private static void requireAscending(IntStream ids) {
        int previous = -1;
        for (int id : ids.limit(CHECKED_IDS).toArray()) {
            Target.require(id > previous, "the ids do not ascend");
            previous = id;
        }
    }
}
