package io.balsa.raft.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.examples.Page;
import io.balsa.raft.examples.recipes.Settings.Version;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("The recipes page")
class RecipesPageTest {

    @Test
    @DisplayName("shows what is compiled and run here")
    void showsWhatIsCompiled() {
        String source = Page.source("test", "recipes/RecipesPageTest.java");

        assertThat(Page.read("recipes.md")
                        .before("Run a job on the leader only")
                        .code())
                .isEqualTo(Stream.of("lock", "election", "settings")
                        .map(name -> Page.words(Page.between(source, "// recipes: " + name + "\n", "// recipes: end")))
                        .toList());
    }

    @Test
    @DisplayName("shows how a lock is used")
    void locks() throws Exception {
        FencedRegister printer = new FencedRegister();
        try (Servers<Locks> servers = new Servers<>(Locks::new)) {
            RaftNode node = servers.follower().node();
            // recipes: lock
            DistributedLock lock = new DistributedLock(node, "printer", "alice", 30);
            OptionalLong token = lock.acquire().get(); // repeat a few times per lease to renew
            if (token.isPresent()) {
                printer.write(token.getAsLong(), "a page"); // rejected if the token is stale
                lock.release().get();
            }
            // recipes: end
        }
        assertThat(printer.read()).isEqualTo("a page");
    }

    @Test
    @DisplayName("shows how a service elects its leader")
    void elects() throws Exception {
        CountDownLatch elected = new CountDownLatch(1);
        ServiceElection.Candidate instance = new ServiceElection.Candidate() {
            @Override
            public void lead(long token) {
                elected.countDown();
            }

            @Override
            public void stop() {}
        };
        try (Servers<Locks> servers = new Servers<>(Locks::new)) {
            RaftNode node = servers.follower().node();
            Locks locks = servers.follower().state();
            // recipes: election
            DistributedLock lock = new DistributedLock(node, "billing", "10.0.0.1:9000", 30);
            ServiceElection election = ServiceElection.join(lock, Duration.ofSeconds(5), instance);
            // recipes: end
            elected.await();
            Optional<String> leader =
                    ServiceElection.leaderOf("billing", node, locks).get();
            election.close();
            assertThat(leader).hasValue("10.0.0.1:9000");
        }
    }

    @Test
    @DisplayName("shows how settings are changed and watched")
    void watches() throws Exception {
        try (Servers<Settings> servers = new Servers<>(Settings::new)) {
            RaftNode node = servers.follower().node();
            Settings settings = servers.follower().state();
            // recipes: settings
            Version seen = node.read(ReadPolicy.LINEARIZABLE, settings::current).get();
            CompletableFuture<Version> next = settings.newerThan(seen);
            boolean changed =
                    Settings.propose(node, seen.with("colour", "green")).get();
            // recipes: end
            assertThat(changed).isTrue();
            assertThat(next.get().values()).containsEntry("colour", "green");
        }
    }
}
