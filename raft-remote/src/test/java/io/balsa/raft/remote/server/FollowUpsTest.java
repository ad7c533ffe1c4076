package io.balsa.raft.remote.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.raft.Command;
import io.balsa.raft.QueryHandler;
import io.balsa.raft.RaftNode;
import io.balsa.raft.StateMachine;
import io.balsa.raft.fixtures.Timeouts;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.remote.http.Caller;
import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.http.Right;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.FollowUpItem;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.Reply.Status;
import io.balsa.raft.testkit.junit.RaftCluster;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Follow-ups at a dispatcher. A query answers "changed" where a test needs a change, so no test depends on a follow-up's wait. */
@Timeout(60)
class FollowUpsTest {

    private static final Caller CLIENT = callerWith(Right.READ, Right.WRITE);

    /** Returns each command and each query as its result. */
    static final class Echo implements StateMachine, QueryHandler {
        @Override
        public byte[] apply(Command command) {
            return command.data();
        }

        @Override
        public byte[] query(byte[] query) {
            return query;
        }
    }

    @RegisterExtension
    final RaftCluster<Echo> cluster = RaftCluster.of(2, Echo::new)
            .config(config -> config.forwardProposals(true).electionTimeout(Timeouts.ABOVE_PAUSES));

    private RaftNode node;
    private Dispatcher dispatcher;
    private long session;
    private long sequence;

    @BeforeEach
    void openSession() {
        node = cluster.node(cluster.leader());
        dispatcher = dispatcherWith(4);
        byte[] opened =
                node.sessions().propose(new SessionRequest.Open(1000).encode()).join();
        session = ((SessionAnswer.Opened) SessionAnswer.decode(opened)).session();
    }

    @Test
    void aChangedAnswerNeedsNoLinearizableRead() {
        long before = node.metrics().reads().linearizable();

        List<Reply> replies = run(CLIENT, command("queued"), followUp(0, "changed"));

        assertThat(replies).extracting(Reply::status).containsExactly(Status.OK, Status.OK);
        assertThat(replies.get(1).text()).isEqualTo("changed");
        assertThat(node.metrics().reads().linearizable()).isEqualTo(before);
    }

    @Test
    void aWrapperOfTheNodeSeesTheCommandAndItsFollowUp() {
        RaftNode wrapped = node;
        Set<String> called = ConcurrentHashMap.newKeySet();
        node = (RaftNode) Proxy.newProxyInstance(
                RaftNode.class.getClassLoader(), new Class<?>[] {RaftNode.class}, (self, method, arguments) -> {
                    called.add(method.getName());
                    return method.invoke(wrapped, arguments);
                });
        dispatcher = dispatcherWith(4);

        assertThat(statuses(CLIENT, command("queued"), followUp(0, "queued")))
                .containsExactly(Status.OK, Status.UNAVAILABLE);
        assertThat(statuses(CLIENT, command("queued"), followUp(0, "changed"))).containsExactly(Status.OK, Status.OK);
        assertThat(called).contains("sessions", "query");
    }

    @Test
    void anUnchangedAnswerEndsTheWaitAndFreesTheOnlySlot() {
        assertThat(statuses(CLIENT, command("queued"), followUp(0, "queued")))
                .containsExactly(Status.OK, Status.UNAVAILABLE);

        assertThat(statuses(CLIENT, command("queued"), followUp(0, "changed"))).containsExactly(Status.OK, Status.OK);
    }

    @Test
    void aResultWithAnotherPrefixIsNotFollowedUp() {
        assertThat(statuses(CLIENT, command("held"), followUp(0, "changed")))
                .containsExactly(Status.OK, Status.UNAVAILABLE);
    }

    @Test
    void aCallerWithoutTheReadRightGetsOnlyItsResult() {
        assertThat(statuses(callerWith(Right.WRITE), command("queued"), followUp(0, "changed")))
                .containsExactly(Status.OK, Status.UNAVAILABLE);
    }

    @Test
    void aRefusedCommandEndsItsFollowUp() {
        assertThat(statuses(callerWith(Right.READ), command("queued"), followUp(0, "changed")))
                .containsExactly(Status.FORBIDDEN, Status.UNAVAILABLE);
    }

    @Test
    void aFollowerForwardsTheCommandAndDeclinesItsFollowUp() {
        node = cluster.node(cluster.followers().get(0));
        node.awaitLeader().join();
        dispatcher = dispatcherWith(4);

        assertThat(statuses(CLIENT, command("queued"), followUp(0, "changed")))
                .containsExactly(Status.OK, Status.UNAVAILABLE);
    }

    @Test
    void anEndpointWithFewRequestSlotsKeepsThemForCommands() {
        dispatcher = dispatcherWith(3);

        assertThat(statuses(CLIENT, command("queued"), followUp(0, "changed")))
                .containsExactly(Status.OK, Status.UNAVAILABLE);
    }

    /** An endpoint of an earlier release treats every follow-up in this way. */
    @Test
    void aMisplacedFollowUpIsAnInvalidSessionRequestThatSparesTheOtherItems() {
        Item read = new Item(Item.Kind.LOCAL_READ, 0, 0, new byte[1]);

        assertThat(statuses(CLIENT, followUp(1, "changed"), command("queued")))
                .containsExactly(Status.INVALID, Status.OK);
        assertThat(statuses(CLIENT, command("queued"), followUp(1, "changed")))
                .containsExactly(Status.OK, Status.INVALID);
        assertThat(statuses(CLIENT, read, followUp(0, "changed"))).containsExactly(Status.OK, Status.INVALID);
        assertThat(statuses(CLIENT, command("queued"), followUp(0, "changed"), followUp(0, "changed")))
                .containsExactly(Status.OK, Status.INVALID, Status.OK);
        assertThat(statuses(CLIENT, command("queued"), followUp(0, "changed"), followUp(1, "changed")))
                .containsExactly(Status.OK, Status.INVALID, Status.UNAVAILABLE);
    }

    @Test
    void onlyALoneCommandWaitsForItsFollowUp() throws InterruptedException {
        Batch batch = batchOf(command("queued"), command("other"), followUp(0, "queued"));
        try (RunningBatch running =
                new RunningBatch(batch, Optional.empty(), new ReplyBudget(1 << 20), Reply.of(0, Status.OK, ""))) {
            running.followUpsFrom(2);
            running.add(Reply.of(0, Status.OK, ""));
            running.add(Reply.of(1, Status.OK, ""));

            running.awaitAll(Duration.ofHours(1).toMillis());

            assertThat(running.gathersFollowUp()).isFalse();
        }
        try (RunningBatch lone = dispatcher.start(batchOf(command("queued"), followUp(0, "queued")), CLIENT)) {
            assertThat(lone.gathersFollowUp()).isTrue();
        }
    }

    private Dispatcher dispatcherWith(int requestSlots) {
        return new Dispatcher(Groups.of(node), Optional.empty(), new Limits(1 << 20, 8 << 20, requestSlots));
    }

    private static Caller callerWith(Right... rights) {
        return new Caller("client", Set.of(rights), (name, right, group) -> true);
    }

    private Item command(String result) {
        ByteBuffer command = ByteBuffer.wrap(result.getBytes(UTF_8));
        return Item.session(0, new SessionRequest.Command(session, ++sequence, 0, command).encode());
    }

    private static Item followUp(int position, String answer) {
        return new FollowUpItem(position, "q".getBytes(UTF_8), answer.getBytes(UTF_8)).encode(0);
    }

    private Batch batchOf(Item... items) {
        return Batch.decode(new Batch(node.identity().cluster(), Batch.MAX_WAIT_MILLIS, 0, List.of(items)).encode());
    }

    private List<Status> statuses(Caller caller, Item... items) {
        return run(caller, items).stream().map(Reply::status).toList();
    }

    /** The replies, in the order of their items. */
    private List<Reply> run(Caller caller, Item... items) {
        List<Reply> replies = new ArrayList<>();
        try (RunningBatch running = dispatcher.start(batchOf(items), caller)) {
            await().pollInterval(Duration.ofMillis(2)).until(() -> {
                replies.addAll(running.take());
                return running.isFinished();
            });
        }
        replies.removeIf(reply -> reply.status() == Status.DIRECTORY);
        replies.sort(Comparator.comparingInt(Reply::item));
        return replies;
    }
}
