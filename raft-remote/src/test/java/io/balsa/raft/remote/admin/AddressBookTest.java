package io.balsa.raft.remote.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.NotLeaderException;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.remote.http.Response;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("AddressBookTest: A node that does not lead")
class AddressBookTest {

    private final AddressBook book =
            node -> node.value() == 3 ? Optional.empty() : Optional.of("http://host" + node.value());

    @Test
    void redirectsToTheLeader() {
        Response response = reply(Optional.of(2L));

        assertThat(response.status()).isEqualTo(307);
        assertThat(response.headers()).containsEntry("Location", "http://host2/path");
    }

    @Test
    void saysThatItKnowsNoLeader() throws IOException {
        assertThat(refusal(Optional.empty())).contains("no leader is known").doesNotContain("address");
    }

    @Test
    void knowsNoLeaderIfItStillNamesItself() throws IOException {
        assertThat(refusal(Optional.of(1L))).contains("no leader is known").doesNotContain("address");
    }

    @Test
    void namesTheLeaderWhoseAddressItLacks() throws IOException {
        assertThat(refusal(Optional.of(3L))).contains("node 3 leads, but its client address is not known");
    }

    private Response reply(Optional<Long> leader) {
        return book.toLeader(NodeId.of(1), new NotLeaderException(leader.map(id -> Member.of(id, "peer"))), "/path");
    }

    private String refusal(Optional<Long> leader) throws IOException {
        Response response = reply(leader);
        assertThat(response.status()).isEqualTo(503);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        response.body().writeTo(body);
        return body.toString(UTF_8);
    }
}
