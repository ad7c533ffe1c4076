package io.balsa.raft.remote.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.remote.http.Limits;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a backlog at an endpoint leaves for other requests. */
class BatchAdmissionTest {

    private static final int BUFFER_BYTES = 8 << 20;
    private static final int ANSWER_BYTES = 1 << 20;
    private static final Item COMMAND = Item.session(0, new byte[1]);
    private static final Item STALLED = Item.session(1, new byte[1]);
    private static final Item READ = new Item(Item.Kind.LOCAL_READ, 0, 0, new byte[1]);
    private static final Reply DIRECTORY = Reply.of(0, Reply.Status.DIRECTORY, "");

    private final ReplyBudget budget = new ReplyBudget(BUFFER_BYTES);
    private final RouteShares shares = new RouteShares(new Limits(1 << 20, BUFFER_BYTES, 64));

    @Test
    void answersLeaveBufferSpaceForOtherBatchesAndForCommands() {
        RunningBatch flood = start(List.of(READ));

        assertThat(fill(flood)).isEqualTo(6);
        assertThat(fill(start(List.of(READ)))).isOne();
        assertThat(fill(start(List.of(READ)))).isZero();
        assertThat(start(Collections.nCopies(1000, COMMAND)).reserveResult(100_000))
                .isTrue();
    }

    @Test
    void aCommandsReplyOvertakesLargeAnswersWhoseSpaceIsFreedOnceWritten() throws InterruptedException {
        List<Item> items = List.of(READ, READ, READ, READ, READ, READ, COMMAND);
        RunningBatch running = start(items);
        BatchStream stream =
                new BatchStream(batchOf(items), running, shares.open(items, 0), System.nanoTime(), Long.MAX_VALUE);
        for (int item = 0; item < 6; item++) {
            assertThat(running.reserveAnswer(ANSWER_BYTES)).isTrue();
            running.add(new Reply(item, Reply.Status.OK, new byte[ANSWER_BYTES]));
        }
        assertThat(stream.next()).extracting(Reply::item).containsExactly(0);

        running.add(Reply.of(6, Reply.Status.OK, ""));

        assertThat(stream.next()).extracting(Reply::item).containsExactly(6, 1);
        assertThat(fill(running)).isOne();
        assertThat(stream.respond(List.of()).headers()).containsEntry("X-Accel-Buffering", "no");
        running.close();
        assertThat(fill(start(items))).isEqualTo(6);
    }

    @Test
    void aStalledGroupLeavesRequestSlotsForAGroupThatSharesItsBatches() {
        List<RouteShares.Ticket> open = Stream.generate(() -> shares.open(List.of(COMMAND, STALLED), 0))
                .limit(56)
                .toList();
        open.forEach(ticket -> ticket.onWritten(List.of(Reply.of(0, Reply.Status.OK, ""))));

        RouteShares.Ticket next = shares.open(List.of(COMMAND, STALLED), 0);

        assertThat(open).allMatch(ticket -> ticket.admits(STALLED));
        assertThat(next.admits(STALLED)).isFalse();
        assertThat(next.admits(COMMAND)).isTrue();
        open.forEach(RouteShares.Ticket::close);
        assertThat(shares.open(List.of(STALLED), 0).admits(STALLED)).isTrue();
    }

    private RunningBatch start(List<Item> items) {
        return new RunningBatch(batchOf(items), Optional.empty(), budget, DIRECTORY);
    }

    private static Batch batchOf(List<Item> items) {
        return new Batch("shop", Batch.MAX_WAIT_MILLIS, DIRECTORY.checksum(), items);
    }

    private static int fill(RunningBatch running) {
        int answers = 0;
        while (running.reserveAnswer(ANSWER_BYTES)) {
            answers++;
        }
        return answers;
    }
}
