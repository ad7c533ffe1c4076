package io.balsa.raft.internal.shared.io;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("AddressBookTest: An address book")
class AddressBookTest {

    private static final NodeId PEER = NodeId.of(1);

    private final AddressBook book = new AddressBook();

    @BeforeEach
    void givePeerTwoAddresses() {
        book.members(List.of(new Member(PEER, "listed")));
        book.learn(PEER, "advertised");
    }

    @Test
    void startsWithTheMembershipAndAlternatesOnFailure() {
        List<String> tried = new ArrayList<>();

        for (int i = 0; i < 3; i++) {
            tried.add(book.addressOf(PEER).orElseThrow());
            book.failed(PEER, tried.get(i));
            book.failed(PEER, tried.get(i)); // two streams report the same failure
        }

        assertThat(tried).containsExactly("listed", "advertised", "listed");
    }

    @Test
    void returnsToTheMembershipOnlyWhenThePeersAddressChanges() {
        book.failed(PEER, "listed");

        book.members(List.of(new Member(PEER, "listed"), Member.of(2, "other")));
        assertThat(book.addressOf(PEER)).contains("advertised");

        book.members(List.of(new Member(PEER, "new")));
        assertThat(book.addressOf(PEER)).contains("new");
    }

    @Test
    void retriesTheMembershipAddressWhenThePeerAdvertisesANewOne() {
        book.learn(PEER, "listed");
        book.failed(PEER, "listed");

        book.learn(PEER, "elsewhere");

        assertThat(book.addressOf(PEER)).contains("listed");
    }

    @Test
    void evictsTheLeastRecentlyHeardNonMemberAndKeepsMembers() {
        book.failed(PEER, "listed");

        for (int id = 3; id < 3 + AddressBook.MAX_NON_MEMBERS; id++) {
            book.learn(NodeId.of(2), "active");
            book.learn(NodeId.of(id), "once");
        }

        assertThat(book.addressOf(PEER)).contains("advertised");
        assertThat(book.addressOf(NodeId.of(2))).contains("active");
        assertThat(book.addressOf(NodeId.of(3))).isEmpty();
        assertThat(book.addressOf(NodeId.of(4))).contains("once");
    }
}
