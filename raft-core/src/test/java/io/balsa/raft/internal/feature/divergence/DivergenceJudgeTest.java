package io.balsa.raft.internal.feature.divergence;

import static io.balsa.raft.internal.node.SteppedNode.ONE;
import static io.balsa.raft.internal.node.SteppedNode.THREE;
import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.voters;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Divergence;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.VersionReport;
import io.balsa.raft.internal.runtime.state.HashSpan;
import io.balsa.raft.internal.runtime.state.IndexRange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("DivergenceJudgeTest: A leader that compares state hashes")
class DivergenceJudgeTest implements DivergenceJudge.Actions {

    private static final long PATIENCE = 100;
    private static final Divergence DIVERGENCE = new Divergence(THREE, 3, 3, 4);

    private final List<String> done = new ArrayList<>();
    private final DivergenceJudge judge = new DivergenceJudge(voters(1, 2, 3), 4, PATIENCE, this);
    private long nowNanos = 1000;

    @Override
    public void requestHashes(NodeId server, long checkpoint) {
        done.add("ask " + server.value());
    }

    @Override
    public void orderQuarantine(long incarnation, Divergence divergence) {
        done.add("tell " + divergence.server().value() + " of " + divergence.firstIndex());
    }

    @Override
    public void found(Divergence divergence) {
        done.add("found " + divergence.server().value());
    }

    @Override
    public void undecidable(Verdict.Undecidable verdict, IndexRange difference) {
        done.add("undecidable at " + verdict.checkpoint());
    }

    @Override
    public void writesDiffer(Verdict.Undecidable verdict, IndexRange difference) {
        done.add("writes differ at " + verdict.checkpoint());
    }

    /** At checkpoint 4 the third differs, from the third entry on. */
    private void report() {
        judge.onReport(ONE, 1, 4, 44, nowNanos);
        judge.onReport(TWO, 2, 4, 44, nowNanos);
        judge.onReport(THREE, 3, 4, 66, nowNanos);
    }

    private void tellHashes() {
        judge.onSpan(ONE, 1, HashSpan.of(1, 11, 22, 33, 44));
        judge.onSpan(THREE, 3, HashSpan.of(1, 11, 22, 55, 66));
    }

    private List<String> takeDone() {
        List<String> taken = List.copyOf(done);
        done.clear();
        return taken;
    }

    private void look(long nanosLater) {
        nowNanos += nanosLater;
        judge.poll(nowNanos);
    }

    @Test
    @DisplayName("requests all members' hashes, reports the diverged server, and notifies it until it confirms")
    void convicts() {
        report();
        assertThat(takeDone()).containsExactly("ask 1", "ask 2", "ask 3");
        assertThat(judge.trusts(THREE)).isFalse();

        tellHashes();
        assertThat(takeDone()).containsExactly("found 3", "tell 3 of 3");
        assertThat(judge.divergences()).containsExactly(DIVERGENCE);

        look(PATIENCE);
        look(PATIENCE - 1);
        assertThat(takeDone()).containsExactly("tell 3 of 3");
        judge.onQuarantined(3, DIVERGENCE);
        look(PATIENCE);
        assertThat(takeDone()).isEmpty();
    }

    @Test
    @DisplayName("reports what it knows if no member sends its hashes in time")
    void convictsWithoutHashes() {
        report();
        look(PATIENCE - 1);
        takeDone();

        look(1);

        assertThat(takeDone()).startsWith("found 3", "tell 3 of 1");
        assertThat(judge.divergences()).containsExactly(new Divergence(THREE, 1, 4, 4));
    }

    @Test
    @DisplayName("ignores hashes from another incarnation of the diverged server's state")
    void hashesOfAnotherLife() {
        report();
        takeDone();

        judge.onSpan(THREE, 4, HashSpan.of(1, 11, 22, 55, 66));
        judge.onSpan(ONE, 1, HashSpan.of(1, 11, 22, 33, 44));

        assertThat(takeDone()).isEmpty();
    }

    @Test
    @DisplayName("clears a server's divergence as soon as its state has a new incarnation")
    void forgetsAnEarlierLife() {
        report();
        tellHashes();
        takeDone();

        judge.onReport(THREE, 4, 4, 44, nowNanos);
        look(PATIENCE);

        assertThat(judge.divergences()).isEmpty();
        assertThat(judge.trusts(THREE)).isTrue();
        assertThat(takeDone()).isEmpty();
    }

    @Test
    @DisplayName("accepts a server's report that it is in quarantine, and requests no hashes")
    void hearsConfessions() {
        judge.onQuarantined(3, DIVERGENCE);
        report();

        assertThat(judge.divergences()).containsExactly(DIVERGENCE);
        assertThat(done).isEmpty();
    }

    @Test
    @DisplayName("waits for the members that could decide before it reports a tie, and reports it once")
    void undecidable() {
        judge.onReport(ONE, 1, 4, 44, nowNanos);
        judge.onReport(TWO, 2, 4, 55, nowNanos);
        look(PATIENCE - 1);
        assertThat(takeDone()).containsExactly("ask 1", "ask 2");

        judge.onReport(THREE, 3, 4, 66, nowNanos);
        judge.onReport(ONE, 1, 8, 88, nowNanos);
        judge.onReport(TWO, 2, 8, 99, nowNanos);
        look(1);
        look(PATIENCE);

        assertThat(takeDone()).containsExactly("ask 1", "ask 2", "ask 3", "undecidable at 4");
    }

    @Test
    @DisplayName("names members whose database engines differ, until they restart")
    void engines() {
        judge.onVersions(new VersionReport(1, TWO, ONE, 2, -1, 0, "SQLite 3.53"));
        judge.onVersions(new VersionReport(1, ONE, ONE, 1, -1, 0, "SQLite 3.49"));
        assertThat(judge.versions().problems())
                .singleElement()
                .asString()
                .contains("node 1 has SQLite 3.49, node 2 has SQLite 3.53");

        judge.onReport(TWO, 9, 4, 44, nowNanos);

        assertThat(judge.versions().problems()).isEmpty();
    }

    @Test
    @DisplayName("forgets a removed member")
    void followsTheMembership() {
        report();
        tellHashes();

        judge.membership(voters(1, 2));
        judge.onQuarantined(3, DIVERGENCE);
        judge.onReport(THREE, 3, 8, 66, nowNanos);

        assertThat(judge.divergences()).isEmpty();
        assertThat(judge.trusts(THREE)).isTrue();
    }
}
