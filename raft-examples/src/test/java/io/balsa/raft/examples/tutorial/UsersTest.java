package io.balsa.raft.examples.tutorial;

import static io.balsa.raft.ApplicationLevel.callAt;
import static io.balsa.raft.examples.tutorial.TablesGuideTest.copy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.ApplicationLevel;
import io.balsa.raft.ProposalRefusedException;
import io.balsa.raft.examples.tutorial.Users.Award;
import io.balsa.raft.examples.tutorial.Users.Change;
import io.balsa.raft.examples.tutorial.Users.Found;
import io.balsa.raft.examples.tutorial.Users.Listing;
import io.balsa.raft.examples.tutorial.Users.Register;
import io.balsa.raft.examples.tutorial.Users.User;
import io.balsa.raft.testkit.junit.RaftCluster;
import io.balsa.raft.typed.Codec;
import io.balsa.raft.typed.Key;
import io.balsa.raft.typed.Protocol;
import io.balsa.raft.typed.StateTable;
import io.balsa.raft.typed.TableIndex;
import io.balsa.raft.typed.TypedClient;
import io.balsa.raft.typed.TypedStateMachine;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the recipes of the guide to indexes. */
class UsersTest {

    @Test
    void restoredIndexesFindRowsByTheirParts() throws IOException {
        Users before = new Users();
        before.execute(new Register(1, new User("ada@example.org", "red", 36, List.of("java", "go"))));
        before.execute(new Register(2, new User("bo@example.org", "red", 17, List.of("go"))));
        before.execute(new Register(3, new User("cy@example.org", "red", 18, List.of())));
        before.execute(new Register(4, new User("di@example.org", "reddish", 40, List.of("java"))));

        Users restored = copy(before, new Users());

        assertThat(restored.adultsOf("red")).containsExactly(3L, 1L);
        assertThat(restored.bySkill.with("java").keys()).containsExactly(1L, 4L);
    }

    @Test
    void handKeptIndexCanBeRolledBackUntilItsLevel() throws IOException {
        Names old = new Names();
        old.execute("Ada");
        IndexedNames deployed = copy(old, new IndexedNames());
        callAt(1, () -> deployed.execute("Bo"));
        assertThat(copy(deployed, new Names()).read("bo")).isEqualTo("Bo");

        callAt(2, () -> {
            deployed.levelChanged(1, 2);
            return deployed.execute("Cy");
        });
        IndexedNames restarted = copy(deployed, new IndexedNames());

        assertThat(restarted.handKept.size()).isZero();
        assertThat(List.of("ada", "bo", "cy")).map(restarted::read).containsExactly("Ada", "Bo", "Cy");
    }

    /** Finds a name by its lower-case form, which a second table holds. */
    private static class Names extends TypedStateMachine<String, String, String, String> {
        final StateTable<String, String> names = declareTable("names", Codec.utf8(), Codec.utf8());
        final StateTable<String, String> handKept = declareTable("by-lower-case", Codec.utf8(), Codec.utf8());

        Names() {
            super(new Protocol<>(Codec.utf8(), Codec.utf8(), Codec.utf8(), Codec.utf8()));
        }

        @Override
        protected String execute(String name) {
            names.put(name, "");
            handKept.put(name.toLowerCase(Locale.ROOT), name);
            return name;
        }

        @Override
        protected String read(String lowerCase) {
            return handKept.get(lowerCase).orElseThrow();
        }
    }

    private static final class IndexedNames extends Names {
        private final TableIndex<String, String> byLowerCase =
                names.index("by-lower-case", (name, _) -> Key.of(name.toLowerCase(Locale.ROOT)));

        @Override
        protected String execute(String name) {
            if (ApplicationLevel.current() < 2) {
                return super.execute(name);
            }
            names.put(name, "");
            return name;
        }

        @Override
        public void levelChanged(int from, int to) {
            handKept.range().keys().forEach(handKept::remove);
        }

        @Override
        protected String read(String lowerCase) {
            return byLowerCase.with(lowerCase).keys().findFirst().orElseThrow();
        }
    }

    @Nested
    class OnACluster {

        @RegisterExtension
        final RaftCluster<Users> cluster = RaftCluster.of(1, Users::new);

        private final TypedClient<Change, String, Listing, Found> client = Users.PROTOCOL.client(cluster);

        @Test
        void secondUserCannotTakeAnAddress() {
            client.propose(new Register(1, user(1))).join();

            assertThatThrownBy(client.propose(new Register(2, user(1)))::join).hasMessageContaining("is taken");

            assertThat(client.read(new Listing("red", "")).join().users()).containsExactly(user(1));
        }

        @Test
        void queriesAndCommandsPageThroughATeam() {
            List<User> all = IntStream.range(0, 130).mapToObj(this::user).toList();
            all.stream()
                    .map(user -> client.propose(new Register(user.age(), user)))
                    .toList()
                    .forEach(CompletableFuture::join);

            Found first = client.read(new Listing("red", "")).join();
            Found second = client.read(new Listing("red", first.cursor())).join();
            String cursor = client.propose(new Award("red", "gold", "")).join();
            assertThat(badgesOf(100)).isEmpty();
            String end = client.propose(new Award("red", "gold", cursor)).join();

            assertThat(first).isEqualTo(new Found(all.subList(0, 100), cursor, true));
            assertThat(second.users()).isEqualTo(all.subList(100, 130));
            assertThat(second.hasMore()).isFalse();
            assertThat(end).isEmpty();
            assertThat(badgesOf(100)).containsExactly("gold");
        }

        @Test
        void badCursorFailsOnlyItsCaller() {
            assertThatThrownBy(client.read(new Listing("red", "nonsense"))::join)
                    .hasMessageContaining("the cursor is not from a page of index by-team");
            assertThatThrownBy(client.propose(new Award("red", "gold", "nonsense"))::join)
                    .hasCauseInstanceOf(ProposalRefusedException.class)
                    .hasMessageContaining("the cursor is not from a page of index by-team");

            client.propose(new Register(1, user(1))).join();
            assertThat(client.read(new Listing("red", "")).join().users()).containsExactly(user(1));
        }

        private List<String> badgesOf(long id) {
            return cluster.inspect(1, users -> users.badgesOf(id));
        }

        private User user(int age) {
            return new User(age + "@example.org", "red", age, List.of());
        }
    }
}
