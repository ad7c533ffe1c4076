package io.balsa.raft.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.protocol.Reply;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirectoryTest {

    private final Directory directory = new Directory(List.of(URI.create("https://seed.invalid")));
    private final Link seed = directory.links().get(0);

    @Test
    void ignoresInvalidAddressesAndDowngrades() {
        list("http://plain.invalid\n::\nftp://other.invalid\nhttps://new.invalid");

        assertThat(hosts()).containsExactly("seed.invalid", "new.invalid");
    }

    @Test
    void forgetsAFormerMemberOnlyWhileConnected() {
        list("https://old.invalid");
        list("https://new.invalid");
        directory.links().forEach(link -> link.isDown = true);

        directory.prune(Long.MAX_VALUE);
        assertThat(hosts()).hasSize(3);
        directory.links().get(2).isDown = false;
        directory.prune(Long.MAX_VALUE);

        assertThat(hosts()).containsExactly("seed.invalid", "new.invalid");
    }

    private void list(String addresses) {
        directory.onListing(Reply.of(0, Reply.Status.DIRECTORY, addresses), seed, 0);
    }

    private List<String> hosts() {
        return directory.links().stream().map(link -> link.address.getHost()).toList();
    }
}
