package io.balsa.raft.testkit.tla;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Model-checks {@code verification/spec/Balsa.tla}. TLC's output, with any counterexample, stays below {@code target/models}. */
class SpecificationTest {

    private static final Path MODELS = Tlc.SPEC.resolve("models");

    /** A broken rule or assumption, the model that exposes it, and the edit of the specification. */
    enum Flaw {
        EARLIER_TERM_COMMITTED_BY_COUNT("terms", "n.log[k].term = n.term", "TRUE"),
        ACK_BEFORE_SYNC(
                "crashes",
                "UNCHANGED <<disk, snapshot, sent>>",
                "UNCHANGED <<disk, snapshot>> /\\ sent' = [sent EXCEPT ![n.term].acks = Raise(@, Self(i), n.log, n.matched)]"),
        LEADER_COUNTS_UNSYNCED_COPY("crashes", "IF IsDurable(i, k)", "IF TRUE"),
        WIPED_VOTER_VOTES("wipes", "IsQuorum(Electors(i), m)", "IsQuorum(Ids(Electors(i)) \\X {1}, m)"),
        VOTE_FOR_A_LOST_STORE_COUNTS("wipes", "AsUpToDate(Last(node[i].log), v[3])", "TRUE"),
        DEMOTED_STORE_CAMPAIGNS(
                "wipes",
                "HoldsSeat(i, MembershipAt(n.log, since - 1))",
                "i \\in Ids(All(MembershipAt(n.log, since - 1)))"),
        UNNAMED_STORE_CONFIRMS("seats", "n.confirmation[1] \\in All(m)", "TRUE"),
        CONFIRMATION_FOR_A_LOST_STORE_COUNTS("seats", "IF store = node[i].store", "IF TRUE"),
        WIPED_FIRST_SERVER_LEADS_ALONE("growth", "THEN voter = Self(i)", "THEN CountsAs(Self(i), voter)"),
        PARTIAL_COPY_OVERWRITES_SURVIVOR("upgraded", "THEN voter = Self(i)", "THEN CountsAs(Self(i), voter)"),
        FIRST_ELECTION_BY_MAJORITY(
                "bootstrap",
                "m.voters \\subseteq Electors(i) /\\ m.voters \\cap node[i].elders = {}",
                "IsElected(i, m)"),
        WIPED_FIRST_LEADER_WINS_AGAIN("bootstrap", "m.voters \\cap node[i].elders = {}", "TRUE"),
        INITIAL_STORES_IGNORED("bootstrap", "IsElected(i, Membership(node[i]))", "IsElected(i, Initial)"),
        SURVIVOR_FOLLOWS_ANOTHER_HISTORY("majority", "~KnowsHistory(n)", "TRUE"),
        HISTORY_ID_IS_THE_STORE_ID("restart", "<<Self(i), n.term>>", "Self(i)"),
        DISK_LOST_IN_THE_WINDOW("window", "HasFilledSeat(disk[j].log, i)", "TRUE"),
        EARLIER_VOTE_ARRIVES("leftovers", "v[1] = Self(v[1][1])", "TRUE"),
        WINDOW_IGNORES_REMOVED_VOTER(
                "removal",
                "HasFilledSeat(disk[j].log, i)",
                "HasFilledSeat(disk[j].log, i) \\/ j \\notin Ids(All(MembershipAt(leader.log, Len(leader.log))))"),
        VOTE_UNDER_REPAIR("repair", "n.target = Nothing /\\ AsUpToDate(request[2]", "AsUpToDate(request[2]"),
        OLD_VOTERS_IGNORED("joint", "IsMajority(senders, m.old)", "TRUE"),
        SNAPSHOT_DROPS_MATCHING_TAIL("snapshots", "Has(n.log, entries, Len(entries))", "entries = <<>>"),
        READ_NOT_CONFIRMED("reads", "Reached(sent[n.term].echoes, n.log, r)", "All(Membership(n))");

        private final String model;
        private final String original;
        private final String replacement;

        Flaw(String model, String original, String replacement) {
            this.model = model;
            this.original = original;
            this.replacement = replacement;
        }
    }

    static List<String> models() throws IOException {
        try (Stream<Path> files = Files.list(MODELS)) {
            return files.map(file -> file.getFileName().toString().replace(".cfg", ""))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void everyFlawApplies() throws IOException {
        for (Flaw flaw : Flaw.values()) {
            assertThat(specification()).containsOnlyOnce(flaw.original);
            assertThat(models()).contains(flaw.model);
        }
    }

    @Test
    @Tag("long")
    void crashesAreSafeUnlessAnAckPrecedesTheSync() throws Exception {
        everyStateIsSafe("crashes");
        aFlawHasACounterexample(Flaw.ACK_BEFORE_SYNC);
    }

    @ParameterizedTest
    @MethodSource("models")
    @Tag("soak")
    void everyStateIsSafe(String model) throws Exception {
        assertThat(check(model, model, specification()))
                .contains(Tlc.NO_ERROR, "distinct states found, 0 states left on queue");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void aFlawHasACounterexample(Flaw flaw) throws Exception {
        String flawed = specification().replace(flaw.original, flaw.replacement);

        assertThat(check(flaw.name(), flaw.model, flawed))
                .containsPattern("(Invariant|Action property) \\w+ is violated");
    }

    private static String specification() throws IOException {
        return Files.readString(Tlc.SPEC.resolve("Balsa.tla"));
    }

    private static String check(String name, String model, String specification) throws Exception {
        Path directory = Path.of("target", "models", name);
        Tlc tlc = new Tlc(directory);
        Files.writeString(directory.resolve("Balsa.tla"), specification);
        return tlc.check("Model", Files.readString(MODELS.resolve(model + ".cfg")), "-workers", "auto", "-difftrace");
    }
}
