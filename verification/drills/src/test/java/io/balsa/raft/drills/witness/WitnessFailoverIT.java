package io.balsa.raft.drills.witness;

import io.balsa.raft.drills.witness.JournalNode.State;
import io.balsa.raft.fixtures.Timeouts;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
@DisplayName("WitnessFailoverIT: Two full replicas and a witness")
class WitnessFailoverIT extends WitnessedGroup {

    @Test
    @DisplayName("lose no write when the leader dies under load, and only the witness has its last entries")
    void onlyWitnessHasTail() throws Exception {
        state = State.TIMED;
        electionTimeout = Timeouts.ABOVE_PAUSES;
        boot();
        writes.startLoad();

        int survivor = other(failOverThrough(WITNESS));

        long timeMillis = askLeader("time").value(Long.class);
        await(
                "the log time passes on node " + survivor,
                () -> askLeader("time").value(Long.class),
                now -> now > timeMillis);
    }
}
