package io.balsa.raft.compatibility;

import static io.balsa.raft.compatibility.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.compatibility.driver.Alarms;
import java.util.Map;
import java.util.TreeMap;

/** The log time and the pending {@link Alarms} of each group. Both must survive the next restart or upgrade. */
record AlarmCheck(Map<Integer, Long> times, Map<Integer, Long> alarms) {

    private static final int INTERVALS_AHEAD = 3;

    /** Sets alarms in every group. The last alarm is due in a second or more. */
    static AlarmCheck set(MixedCluster cluster) {
        AlarmCheck check = new AlarmCheck(new TreeMap<>(), new TreeMap<>());
        for (int group : cluster.groups()) {
            long time = cluster.propose(group, Alarms.TIME);
            long set = 0;
            while (set < time / Alarms.INTERVAL_MILLIS + INTERVALS_AHEAD) {
                set = cluster.propose(group, Alarms.SET);
            }
            check.times.put(group, time);
            check.alarms.put(group, set);
        }
        return check;
    }

    /** Checks that the time has not gone back, and that each alarm rings once and not early. */
    void assertRing(MixedCluster cluster) {
        times.forEach(
                (group, time) -> assertThat(cluster.propose(group, Alarms.TIME)).isGreaterThanOrEqualTo(time));
        alarms.forEach((group, count) -> {
            eventually(() -> assertThat(cluster.read(group, Alarms.RUNG)).isEqualTo(count));
            assertThat(cluster.propose(group, Alarms.TIME)).isGreaterThanOrEqualTo(count * Alarms.INTERVAL_MILLIS);
        });
    }
}
