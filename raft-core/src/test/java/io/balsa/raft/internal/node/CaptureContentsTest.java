package io.balsa.raft.internal.node;

import static io.balsa.raft.internal.node.SteppedNode.TWO;
import static io.balsa.raft.internal.node.SteppedNode.append;
import static io.balsa.raft.internal.node.SteppedNode.at;
import static io.balsa.raft.internal.node.SteppedNode.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.Command;
import io.balsa.raft.DurableStateMachine;
import io.balsa.raft.NodeStoppedException;
import io.balsa.raft.RecordChanges;
import io.balsa.raft.RecordSink;
import io.balsa.raft.StateContents;
import io.balsa.raft.StateMachine;
import io.balsa.raft.SupportedLevels;
import io.balsa.raft.storage.CommitRecord;
import io.balsa.raft.storage.MemoryStorage;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One follower that captures its contents; the test plays its leader. */
final class CaptureContentsTest {

    private final List<String> calls = new ArrayList<>();
    private final MemoryStorage storage = new MemoryStorage();
    private Runnable onCapture = () -> {};
    private SteppedNode server;

    @AutoClose
    private NodeRuntime node;

    @Test
    void aRunIsSplitAtEachRequestedIndex() {
        start(new Machine());
        List<CompletableFuture<StateContents>> views =
                List.of(node.captureContents(3), node.captureContents(1), node.captureContents(3));

        commit("a", "b", "c", "d");

        assertThat(views).allMatch(view -> view.join() != null);
        assertThat(calls).containsExactly("1", "capture", "2", "3", "capture", "capture", "4");
    }

    @Test
    void aDatabaseCommitsBeforeItIsCaptured() {
        start(new Durable());
        calls.clear();
        CompletableFuture<StateContents> view = node.captureContents(2);

        commit("a", "b", "c");

        assertThat(view).isCompleted();
        assertThat(calls).containsExactly("1", "2", "commit", "capture", "3", "commit");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void entriesLoadedFromTheLogStopAtTheIndex(boolean durable) {
        start(new Machine());
        commit("a", "b", "c");
        node.close();
        storage.open(node.identity(), SteppedNode.voters(1, 2, 3));
        storage.writeCommitRecord(CommitRecord.NONE); // or the node would replay before the capture is requested
        storage.close();
        start(durable ? new Durable() : new Machine());
        calls.clear();
        CompletableFuture<StateContents> view = node.captureContents(2);

        commit("d");

        assertThat(view).isCompleted();
        assertThat(calls).filteredOn(call -> !call.equals("commit")).containsExactly("1", "2", "capture", "3", "4");
    }

    @Test
    void theAppliedIndexIsCapturedAndAnEarlierOneRefused() {
        start(new Machine());
        commit("a", "b");
        CompletableFuture<StateContents> passed = node.captureContents(1);
        CompletableFuture<StateContents> current = node.captureContents(2);

        commit("c");

        assertThat(failureOf(passed)).isInstanceOf(IllegalStateException.class).hasMessageContaining("past 1");
        assertThat(current).isCompleted();
        assertThat(calls).containsExactly("1", "2", "capture", "3");
    }

    @Test
    void aCancelledRequestIsNotCapturedOrElseClosed() {
        start(new Machine());
        CompletableFuture<StateContents> early = node.captureContents(1);
        CompletableFuture<StateContents> late = node.captureContents(2);
        server.agents.runAll();

        early.cancel(false);
        onCapture = () -> late.cancel(false);
        commit("a", "b", "c");

        assertThat(calls).containsExactly("1", "2", "capture", "close view", "3");
    }

    @Test
    void aFailedCaptureLeavesTheNodeRunning() {
        start(new Machine());
        onCapture = () -> {
            throw new IllegalStateException("no view");
        };
        CompletableFuture<StateContents> view = node.captureContents(1);

        commit("a", "b");

        assertThat(failureOf(view)).isInstanceOf(UncheckedIOException.class).hasMessageContaining("no view");
        assertThat(node.status().appliedIndex()).isEqualTo(2);
    }

    @Test
    void aRequestFailsWithoutAViewOrWhenTheNodeStops() {
        start(command -> new byte[0]);
        CompletableFuture<StateContents> unsupported = node.captureContents(0);
        CompletableFuture<StateContents> unreached = node.captureContents(9);

        server.agents.runAll();
        node.close();

        assertThat(failureOf(unsupported)).isInstanceOf(UnsupportedOperationException.class);
        assertThat(failureOf(unreached)).isInstanceOf(NodeStoppedException.class);
    }

    private void start(StateMachine machine) {
        server = new SteppedNode(3, storage, SupportedLevels.DEFAULT, machine).startWaitingForPeers();
        node = server.node;
    }

    private void commit(String... commands) {
        long last = node.status().lastIndex();
        server.receive(append(1, TWO, at(last, Math.min(last, 1)), last + commands.length, commands));
    }

    private class Machine implements StateMachine {

        @Override
        public byte[] apply(Command command) {
            calls.add(Long.toString(command.index()));
            return new byte[0];
        }

        @Override
        public Optional<StateContents> captureContents() {
            calls.add("capture");
            onCapture.run();
            return Optional.of(new StateContents() {
                @Override
                public void writeTo(Function<String, OutputStream> parts) {}

                @Override
                public void close() {
                    calls.add("close view");
                }
            });
        }
    }

    private final class Durable extends Machine implements DurableStateMachine {

        @Override
        public void open(RecordSink stored) {}

        @Override
        public void commit(RecordChanges changes) {
            calls.add("commit");
        }

        @Override
        public void clear() {}

        @Override
        public void close() {}
    }
}
