package io.balsa.raft.cluster;

import static io.balsa.raft.cluster.MembershipTest.ids;
import static io.balsa.raft.cluster.MembershipTest.members;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@DisplayName("MembershipEncodingTest: The encoding of a membership")
class MembershipEncodingTest {

    /** Voter 2, outgoing voters 1 and 2, and learner 1, with one string per field. */
    private static final List<String> GOLDEN = List.of(
            "02", // format
            "00000002", // members
            "0000000000000001", // id
            "06", // outgoing voter, learner
            "00" + "0000000000000000", // priority 0, unknown store
            "0001" + "61", // address "a"
            "0000000000000002", // id
            "03", // voter, outgoing voter
            "07" + "fffffffffffffffe", // priority 7, store -2
            "0002" + "c3a4"); // address "ä"

    private static final String NO_PRIORITY_OR_STORE = "00" + "0000000000000000";

    private static final String GOLDEN_HEX = String.join("", GOLDEN);

    @Test
    @DisplayName("encodes to the golden bytes")
    void encodesToTheGoldenBytes() {
        assertThat(hex(goldenMembership().encode())).isEqualTo(GOLDEN_HEX);
    }

    @Test
    @DisplayName("decodes from the golden bytes")
    void decodesTheGoldenBytes() {
        assertThat(Membership.decode(bytes(GOLDEN_HEX))).isEqualTo(goldenMembership());
    }

    static Stream<Membership> memberships() {
        List<Member> all = new ArrayList<>();
        IntStream.rangeClosed(1, Membership.MAX_MEMBERS)
                .forEach(id -> all.add(Member.of(id, "€".repeat(Member.MAX_ADDRESS_LENGTH))));
        return Stream.of(
                Membership.ofVoters(List.of(Member.of(Long.MAX_VALUE, "a"))),
                Membership.ofVoters(all),
                new Membership(members(1, 2, 3), ids(1, 2), ids(), ids(3)),
                new Membership(members(1, 2, 3, 4), ids(1, 4), ids(1, 2, 3), ids(2)));
    }

    @ParameterizedTest
    @DisplayName("round-trips")
    @MethodSource("memberships")
    void roundTrips(Membership membership) {
        assertThat(Membership.decode(membership.encode())).isEqualTo(membership);
    }

    @Test
    @DisplayName("is rejected when truncated")
    void refusesTruncatedBytes() {
        byte[] whole = bytes(GOLDEN_HEX);

        for (int length = 0; length < whole.length; length++) {
            byte[] truncated = Arrays.copyOf(whole, length);
            assertThatIllegalArgumentException().isThrownBy(() -> Membership.decode(truncated));
        }
    }

    @Test
    @DisplayName("is rejected with a trailing byte")
    void refusesATrailingByte() {
        assertRejected(GOLDEN_HEX + "00", "1 trailing bytes after a membership");
    }

    @Test
    @DisplayName("is rejected with an unknown format version")
    void refusesAnUnknownFormat() {
        assertRejected(goldenWith(0, "03"), "not a membership: format 3, 2 members");
    }

    @Test
    @DisplayName("is rejected without members")
    void refusesNoMembers() {
        assertRejected("02" + "00000000", "not a membership: format 2, 0 members");
    }

    @Test
    @DisplayName("is rejected with too many members, before any allocation")
    void refusesTooManyMembers() {
        assertRejected(goldenWith(1, "7fffffff"), "not a membership: format 2, 2147483647 members");
    }

    @Test
    @DisplayName("is rejected when a node has the id 0")
    void refusesTheIdZero() {
        assertRejected(goldenWith(2, "0000000000000000"), "a node id is a positive number");
    }

    @Test
    @DisplayName("is rejected when a member has no role")
    void refusesNoRole() {
        assertRejected(goldenWith(3, "00"), "roles are assigned to [2] but members are [1, 2]");
    }

    @Test
    @DisplayName("is rejected when a member has an unknown role")
    void refusesAnUnknownRole() {
        assertRejected(goldenWith(3, "0e"), "non-canonical encoding of membership");
    }

    @Test
    @DisplayName("is rejected when an address is blank")
    void refusesABlankAddress() {
        assertRejected(goldenWith(5, "0001" + "20"), "the address of node 1");
    }

    @Test
    @DisplayName("is rejected when an address is not UTF-8")
    void refusesBrokenUtf8() {
        assertRejected(goldenWith(9, "0002" + "c3ff"), "non-canonical encoding of membership");
    }

    @Test
    @DisplayName("is rejected when it names a member twice")
    void refusesAMemberNamedTwice() {
        assertRejected(goldenWith(6, "0000000000000001"), "");
    }

    @Test
    @DisplayName("is rejected when its members are not sorted by id")
    void refusesMembersOutOfOrder() {
        String second = "0000000000000002" + "01" + NO_PRIORITY_OR_STORE + "0001" + "62";
        String first = "0000000000000001" + "01" + NO_PRIORITY_OR_STORE + "0001" + "61";

        assertRejected("02" + "00000002" + second + first, "non-canonical encoding of membership");
    }

    @Test
    @DisplayName("is rejected or round-trips, whichever byte is changed")
    void survivesEveryChangedByte() {
        byte[] golden = bytes(GOLDEN_HEX);

        for (int at = 0; at < golden.length; at++) {
            for (int flip = 1; flip < 256; flip++) {
                byte[] changed = golden.clone();
                changed[at] ^= (byte) flip;
                assertRejectedOrRoundTrips(changed);
            }
        }
    }

    @Test
    @DisplayName("is rejected or round-trips for random bytes")
    void survivesGarbage() {
        SplittableRandom random = new SplittableRandom(4);

        for (int i = 0; i < 10_000; i++) {
            byte[] garbage = new byte[random.nextInt(64)];
            random.nextBytes(garbage);
            assertRejectedOrRoundTrips(garbage);
        }
    }

    private static void assertRejectedOrRoundTrips(byte[] bytes) {
        try {
            assertThat(Membership.decode(bytes).encode()).isEqualTo(bytes);
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageMatching("(?s).+");
        }
    }

    private static void assertRejected(String hex, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Membership.decode(bytes(hex)))
                .withMessageContaining(message);
    }

    private static Membership goldenMembership() {
        return new Membership(
                Membership.ofVoters(List.of(Member.of(1, "a"), new Member(NodeId.of(2), "ä", 7, -2)))
                        .members(),
                ids(2),
                ids(1, 2),
                ids(1));
    }

    /** The golden bytes with one part replaced. */
    private static String goldenWith(int part, String replacement) {
        List<String> parts = new ArrayList<>(GOLDEN);
        parts.set(part, replacement);
        return String.join("", parts);
    }

    private static byte[] bytes(String hex) {
        return HexFormat.of().parseHex(hex);
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
