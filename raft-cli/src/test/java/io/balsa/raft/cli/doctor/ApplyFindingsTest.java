package io.balsa.raft.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cli.host.GroupView;
import io.balsa.raft.cli.host.Replica;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The doctor's advice when the command at index 10 throws or never ends. Servers 1 and 2 vote, and server 3 is a learner. */
class ApplyFindingsTest {

    private static final String SKIP = "BALSA_SKIP_COMMAND=";
    private static final Set<Long> ALL = Set.of(1L, 2L, 3L);

    @Test
    void offersTheSettingIfEveryMemberFailedAtItsFirstAttempt() {
        assertThat(adviceWith(stopped(3))).contains("index 10 on nodes [1, 2, 3]: boom", SKIP + "h:10:2 ");
    }

    @Test
    void keepsOtherEntriesAndCorrectsAMistypedTerm() {
        assertThat(adviceWith(skipping(stopped(3)).put("skipSetting", "g:10:1,h:10:7")))
                .contains(SKIP + "g:10:1,h:10:2 ");
    }

    @Test
    void namesTheBuildOfAMemberThatHasAppliedIt() {
        assertThat(List.of(running(3).put("appliedIndex", 10), stopped(3, 11, 11)))
                .allSatisfy(third -> assertThat(confirmed(stopped(1), stopped(2), third))
                        .contains("deploy the build of node 3")
                        .doesNotContain(SKIP));
    }

    @Test
    void takesNoWitnessForAMemberThatHasAppliedIt() {
        ObjectNode witness =
                running(3).put("witness", true).put("appliedIndex", 12).put("replayHorizon", 12);

        assertThat(adviceWith(witness))
                .contains("No member has applied", SKIP + "h:10:2 ")
                .doesNotContain("[3]");
    }

    @Test
    void needsTheReportOfALearner() {
        assertThat(confirmed(stopped(1), stopped(2)))
                .contains("[3] do not report")
                .doesNotContain(SKIP);
    }

    @Test
    void beginsWithASurvivorThatCannotReachTheIndex() {
        assertThat(adviceWith(running(3))).contains("beginning with [3]", SKIP);
    }

    @Test
    void waitsForMembersThatCanReachTheIndex() {
        ApplyFindings justStopped = findings(stopped(1), stopped(2), running(3));

        assertThat(List.of(
                        adviceWith(running(3).put("leaderId", 1)),
                        adviceWith(running(3).put("commitIndex", 10)),
                        confirmed(running(1), running(2), stopped(3)),
                        justStopped.failure(Set.of(1L), Set.of()).orElseThrow().sentence()))
                .allSatisfy(
                        advice -> assertThat(advice).contains("may still apply").doesNotContain(SKIP));
    }

    @Test
    void needsTheOperatorsWordAboutEarlierProcesses() {
        ObjectNode replayed = stopped(3);
        replayed.withObjectProperty("applyFailure").put("replayed", true);

        assertThat(List.of(
                        replayed,
                        running(3).put("replayHorizon", 10),
                        running(3).put("lastIndex", 0),
                        running(3).put("state", "stopped"),
                        running(3).put("membershipIndex", 11)))
                .allSatisfy(third -> {
                    assertThat(adviceWith(third))
                            .contains("previous build", "--never-applied h:10")
                            .doesNotContain(SKIP);
                    assertThat(confirmed(stopped(1), stopped(2), third)).contains(SKIP);
                });
    }

    @Test
    void extendsTheSettingFromMembersThatHaveIt() {
        ObjectNode past = skipping(running(3)).put("appliedIndex", 12);

        assertThat(List.of(
                        adviceWith(past),
                        adviceWith(skipping(running(3)).put("replayHorizon", 12)),
                        advice(stopped(1, 9, 11), stopped(2, 9, 11), past)))
                .allSatisfy(advice -> assertThat(advice).contains(SKIP + "h:10:2 "));
    }

    @Test
    void narrowsEveryMembersRangeFirst() {
        assertThat(advice(stopped(1), stopped(2, 8, 10), stopped(3, 10, 12)))
                .contains("BALSA_APPLY_SINGLY=8:12 ")
                .doesNotContain(SKIP);
    }

    @Test
    void asksForABuildIfTheEntryCannotBeSkipped() {
        ObjectNode first = stopped(1);
        first.withObjectProperty("applyFailure").put("skippable", false);

        assertThat(advice(first, running(2), running(3)))
                .contains("deploy a build")
                .doesNotContain(SKIP);
    }

    @Test
    void notesAnUpgradeThatEveryMemberSupports() {
        ObjectNode first = current(atLevel(4, running(1)));
        ObjectNode second = current(atLevel(4, running(2)));

        assertThat(levelNotes(first, second, current(atLevel(4, running(3)))))
                .singleElement()
                .asString()
                .contains("'upgrade' activates");
        assertThat(levelNotes(first, second, atLevel(4, running(3)))).isEmpty();
        assertThat(levelNotes(first, second)).isEmpty();
        assertThat(levelNotes(atLevel(5, first), atLevel(5, second), current(atLevel(5, running(3)))))
                .isEmpty();
    }

    private static List<String> levelNotes(ObjectNode... rows) {
        return new GroupNotes(findings(rows).census().groups(), /* hosted= */ false).notes();
    }

    private static ObjectNode current(ObjectNode row) {
        row.putObject("highestLevels").put("library", 5).put("application", 1);
        return row;
    }

    private static ObjectNode atLevel(int library, ObjectNode row) {
        row.putObject("levels").put("library", library).put("application", 1);
        return row;
    }

    @Test
    void releasesTheSettingOnceTheSkipIsLoggedAndNoLogHoldsTheIndex() {
        ObjectNode first = skipping(running(1)).put("firstLogIndex", 11);
        ObjectNode third = running(3).put("firstLogIndex", 11);

        assertThat(findings(first, running(2).put("firstLogIndex", 10)).notes().toString())
                .contains("must stay until nodes [2, 3]", "[2] run without it");
        assertThat(findings(first, running(2).put("firstLogIndex", 11), third)
                        .notes()
                        .toString())
                .contains("index 10 must stay while any backup precedes that index")
                .doesNotContain("can go");

        first.putArray("loggedSkips").add(10);
        assertThat(findings(first, running(2).put("firstLogIndex", 10)).notes().toString())
                .contains("must stay until nodes [2, 3]")
                .doesNotContain("backup");
        assertThat(findings(first, running(2).put("firstLogIndex", 11), third)
                        .notes()
                        .toString())
                .contains("index 10 can go");
    }

    @Test
    void offersTheSettingOnceEveryMemberHasBeenStuckForAMinute() {
        assertThat(stuckAdvice(stuck(1, 60), stuck(2, 61), stuck(3, 900).put("skipSetting", "g:4:1")))
                .contains("nodes [1, 2, 3] have been inside the command at index 10", "If it is only slow, wait")
                .contains("restart every member with " + SKIP + "g:4:1,h:10:2 ");
    }

    @Test
    void leavesASlowCommandAlone() {
        ObjectNode applied = running(3).put("appliedIndex", 10);

        assertThat(List.of(
                        findings(stuck(1, 59), stuck(2, 59), stuck(3, 59)),
                        findings(stuck(1, 60), stuck(2, 60), applied),
                        findings(stuck(1, 60), stuck(2, 60), stuck(3, 60).put("appliedIndex", 10)),
                        findings(stuck(1, 60), stuck(2, 60), stuckIn(running(3), 11, 11, 60))))
                .allSatisfy(findings -> assertThat(findings.stuck(Set.of())).isEmpty());
    }

    @Test
    void waitsForAMemberThatIsNotStuckYet() {
        assertThat(List.of(
                        stuck(3, 59),
                        stuck(3, 0).putNull("stalledCommand"),
                        running(3),
                        running(3).put("commitIndex", 10)))
                .allSatisfy(third -> assertThat(stuckAdvice(stuck(1, 60), stuck(2, 60), third))
                        .contains("index 10", "may still apply")
                        .doesNotContain(SKIP));
        assertThat(stuckAdvice(stuck(1, 60), stuck(2, 60))).contains("[3] do not report");
    }

    @Test
    void needsTheOperatorsWordAboutACommandThatIsStuckInAReplay() {
        ObjectNode replaying = stuck(3, 60);
        replaying.withObjectProperty("stalledCommand").put("replayed", true);
        ApplyFindings findings = findings(stuck(1, 60), stuck(2, 60), replaying);

        assertThat(findings.stuck(Set.of()).orElseThrow().sentence())
                .contains("has stalled", "--never-applied h:10")
                .doesNotContain(SKIP);
        assertThat(findings.stuck(Set.of("h:10")).orElseThrow().sentence()).contains(SKIP + "h:10:2 ");
    }

    @Test
    void keepsOfferingTheSettingWhileMembersRestart() {
        assertThat(stuckAdvice(skipping(running(1)).put("appliedIndex", 12), stuck(2, 70), stuck(3, 70)))
                .contains(SKIP + "h:10:2 ");
    }

    @Test
    void narrowsAStuckBatchFirst() {
        assertThat(stuckAdvice(stuck(1, 60), stuck(2, 60), stuckIn(running(3), 8, 12, 60)))
                .contains("restart every member with BALSA_APPLY_SINGLY=8:12 ");
    }

    @Test
    void offersTheSettingIfTheLoopHasExhaustedOneMembersHeap() {
        assertThat(advice(stopped(1), stuck(2, 60), stuck(3, 60)))
                .contains("on nodes [1]: boom; nodes [2, 3] have been inside it", SKIP + "h:10:2 ");
    }

    private static String stuckAdvice(ObjectNode... rows) {
        return findings(rows).stuck(Set.of()).orElseThrow().sentence();
    }

    private static ObjectNode stuck(long id, long seconds) {
        return stuckIn(running(id), 10, 10, seconds);
    }

    private static ObjectNode stuckIn(ObjectNode row, long first, long last, long seconds) {
        current(row).put("commitIndex", 12).put("leaderId", 1);
        row.putArray("problemKinds").add("STALLED");
        ObjectNode command = row.putObject("stalledCommand").put("history", "h").put("seconds", seconds);
        command.put("firstIndex", first).put("lastIndex", last).put("term", 2).put("replayed", false);
        return row;
    }

    private static String adviceWith(ObjectNode third) {
        return advice(stopped(1), stopped(2), third);
    }

    private static String advice(ObjectNode... rows) {
        return findings(rows).failure(ALL, Set.of("h:9")).orElseThrow().sentence();
    }

    private static String confirmed(ObjectNode... rows) {
        return findings(rows).failure(ALL, Set.of("h:10")).orElseThrow().sentence();
    }

    private static ApplyFindings findings(ObjectNode... rows) {
        List<Replica> replicas = Stream.of(rows).map(Replica::new).toList();
        return new ApplyFindings(new Census(GroupView.of(replicas).values(), Map.of()), /* hosted= */ false);
    }

    private static ObjectNode running(long id) {
        ObjectNode row = JsonNodeFactory.instance.objectNode();
        row.put("group", 0).put("host", id).put("state", "follower").put("replayHorizon", 9);
        row.put("lastIndex", 12).put("commitIndex", 9).put("appliedIndex", 7);
        for (int member = 1; member <= 3; member++) {
            row.withArrayProperty("members")
                    .addObject()
                    .put("id", member)
                    .put("address", "local:" + member)
                    .put("voter", member < 3);
        }
        return row;
    }

    private static ObjectNode stopped(long id) {
        return stopped(id, 10, 10);
    }

    private static ObjectNode stopped(long id, long first, long last) {
        ObjectNode row = running(id).put("state", "stopped");
        ObjectNode failure = row.putObject("applyFailure").put("history", "h").put("cause", "boom");
        failure.put("firstIndex", first).put("lastIndex", last).put("term", 2);
        failure.put("skippable", first == last).put("replayed", false);
        return row;
    }

    private static ObjectNode skipping(ObjectNode row) {
        row.putArray("skippedIndexes").add(10);
        return row.put("skipSetting", "h:10:2");
    }
}
