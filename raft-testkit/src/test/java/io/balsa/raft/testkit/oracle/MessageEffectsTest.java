package io.balsa.raft.testkit.oracle;

import static io.balsa.raft.testkit.oracle.ScriptedCluster.N1;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N2;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.N3;
import static io.balsa.raft.testkit.oracle.ScriptedCluster.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.raft.internal.core.message.AppendEntries;
import io.balsa.raft.internal.core.message.Heartbeat;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.internal.core.message.PreVote;
import io.balsa.raft.internal.core.message.PreVoteReply;
import io.balsa.raft.internal.core.message.RequestVote;
import io.balsa.raft.internal.core.message.TimeoutNow;
import io.balsa.raft.storage.LogPosition;
import io.balsa.raft.testkit.oracle.MessageEffects.Durable;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("MessageEffectsTest: By invariant D8, a follower in term 2 whose log ends at index 5 in term 1 may")
class MessageEffectsTest {

    private static final LogPosition LAST = new LogPosition(5, 1);
    private static final Durable BEFORE =
            new Durable(/* term= */ 2, Optional.empty(), /* lastIndex= */ 5, /* lastTerm= */ 1);

    @Test
    @DisplayName("adopt the later term of any message except a PreVote")
    void term() {
        assertThat(messagesThatPermit(
                        new Durable(/* term= */ 3, Optional.empty(), /* lastIndex= */ 5, /* lastTerm= */ 1)))
                .containsExactly("RequestVote 3", "PreVoteReply 3", "Heartbeat 3", "TimeoutNow 3", "AppendEntries 3");
    }

    @Test
    @DisplayName("vote only for the sender of a RequestVote, in its term")
    void vote() {
        assertThat(messagesThatPermit(
                        new Durable(/* term= */ 2, Optional.of(N2), /* lastIndex= */ 5, /* lastTerm= */ 1)))
                .containsExactly("RequestVote 2");
        assertThat(messagesThatPermit(
                        new Durable(/* term= */ 3, Optional.of(N2), /* lastIndex= */ 5, /* lastTerm= */ 1)))
                .containsExactly("RequestVote 3");
        assertThat(messagesThatPermit(
                        new Durable(/* term= */ 2, Optional.of(N3), /* lastIndex= */ 5, /* lastTerm= */ 1)))
                .isEmpty();
    }

    @Test
    @DisplayName("start an election on a current TimeoutNow, but not on a refused pre-vote")
    void election() {
        assertThat(messagesThatPermit(
                        new Durable(/* term= */ 3, Optional.of(N1), /* lastIndex= */ 5, /* lastTerm= */ 1)))
                .containsExactly("TimeoutNow 2");
    }

    @Test
    @DisplayName("change its log only by storing the entries of an AppendEntries of its term")
    void log() {
        assertThat(messagesThatPermit(
                        new Durable(/* term= */ 2, Optional.empty(), /* lastIndex= */ 7, /* lastTerm= */ 1)))
                .containsExactly("AppendEntries 2");
        assertThat(messagesThatPermit(
                        new Durable(/* term= */ 2, Optional.empty(), /* lastIndex= */ 4, /* lastTerm= */ 1)))
                .isEmpty();
    }

    private static List<String> messagesThatPermit(Durable after) {
        return LongStream.rangeClosed(1, 3)
                .boxed()
                .flatMap(MessageEffectsTest::messagesOf)
                .filter(message ->
                        catchThrowableOfType(Violation.class, () -> MessageEffects.check(message, BEFORE, after))
                                == null)
                .map(message -> message.getClass().getSimpleName() + " " + message.term())
                .toList();
    }

    private static Stream<Message> messagesOf(long term) {
        return Stream.of(
                new PreVote(term, N2, N1, LAST),
                new RequestVote(term, N2, N1, LAST),
                new PreVoteReply(term, N2, N1, 2, /* granted= */ false),
                new Heartbeat(term, N2, N1, 0, 1),
                new TimeoutNow(term, N2, N1),
                new AppendEntries(term, N2, N1, LAST, List.of(entries(6, 7, 1)), 0));
    }
}
