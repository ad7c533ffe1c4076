package io.balsa.raft.remote.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.raft.Applied;
import io.balsa.raft.RaftSession;
import io.balsa.raft.internal.shared.access.Completion;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client of one endpoint, which gives commands the scripted replies and then executes them. */
final class GroupSessionTest implements Environment {

    private static final int MAX_PENDING = 2000;

    private final ScriptedEndpoints time = new ScriptedEndpoints();
    private final Deque<String> script = new ArrayDeque<>();
    private final List<SessionRequest.Command> commands = new ArrayList<>();
    private final List<SessionRequest> others = new ArrayList<>();
    private final ClientCore client = new ClientCore(
            new ClientSettings(
                    "shop",
                    List.of(URI.create("http://endpoint.invalid")),
                    SECONDS.toNanos(30),
                    SECONDS.toNanos(3),
                    MAX_PENDING,
                    MAX_PENDING,
                    99),
            this);
    private boolean opensSessions = true;

    @ParameterizedTest
    @CsvSource({
        // replies, outcome, sessions used, sequence numbers used
        "UNKNOWN UNKNOWN, Applied, 1, 1",
        "DROPPED, ResultDroppedException, 1, 1",
        "UNKNOWN DROPPED, ResultDroppedException, 1, 1",
        "SESSION_EXPIRED, Applied, 2, 2",
        "UNKNOWN SESSION_EXPIRED, SessionExpiredException, 1, 1",
        "OTHER_HISTORY, Applied, 2, 2",
        "UNKNOWN OTHER_HISTORY, SessionExpiredException, 1, 1",
        "ALREADY_ACKNOWLEDGED, Applied, 2, 2",
        "UNKNOWN ALREADY_ACKNOWLEDGED, OutcomeUnknownException, 1, 1",
        "SEQUENCE_REUSED, Applied, 2, 2",
        "UNKNOWN SEQUENCE_REUSED, OutcomeUnknownException, 1, 1",
        "TOO_MANY_UNACKNOWLEDGED, Applied, 1, 2",
        "UNKNOWN TOO_MANY_UNACKNOWLEDGED, Applied, 1, 1",
        "UNKNOWN TOO_MANY_UNACKNOWLEDGED SESSION_EXPIRED, SessionExpiredException, 1, 1",
        "MALFORMED, IllegalStateException, 1, 1",
        "UNKNOWN MALFORMED, OutcomeUnknownException, 1, 1",
        "INVALID, ProposalRefusedException, 1, 1",
        "UNKNOWN INVALID, OutcomeUnknownException, 1, 1",
        "UNKNOWN FAILED, ProposalRefusedException, 1, 1",
        "FORBIDDEN, RequestRejectedException, 1, 1",
        "UNKNOWN FORBIDDEN, OutcomeUnknownException, 1, 1",
        "FOREIGN FOREIGN, Applied, 1, 1",
        "UNKNOWN FOREIGN, Applied, 1, 1",
        "STAND_IN STAND_IN, Applied, 1, 1",
        "STAND_IN SESSION_EXPIRED, SessionExpiredException, 1, 1",
        "UNKNOWN FOREIGN SESSION_EXPIRED, SessionExpiredException, 1, 1",
        "GARBAGE, OutcomeUnknownException, 1, 1",
        "CLOSED, OutcomeUnknownException, 1, 1"
    })
    void aCommandGetsAnotherNumberOnlyIfItWasCertainlyNotApplied(
            String replies, String outcome, int sessions, int numbers) {
        script.addAll(List.of(replies.split(" ", -1)));

        assertThat(outcomeOf(propose())).isEqualTo(outcome);

        assertThat(script).isEmpty();
        assertThat(commands.stream().map(SessionRequest.Command::session).distinct())
                .hasSize(sessions);
        assertThat(commands.stream().map(SessionRequest.Command::sequence).distinct())
                .hasSize(numbers);
        assertThat(outcomeOf(propose())).isEqualTo("Applied");
        assertThat(lastCommand().acknowledgedUpTo()).isEqualTo(lastCommand().sequence() - 1);
    }

    @ParameterizedTest
    @CsvSource({
        "FOREIGN, ProposalRefusedException",
        "UNKNOWN, OutcomeUnknownException",
        "STAND_IN, OutcomeUnknownException"
    })
    void foreignAnswersUntilTheTimeoutLeaveTheOutcomeOfTheFirstAttempt(String first, String outcome) {
        script.add(first);
        script.addAll(Collections.nCopies(1000, "FOREIGN"));

        CompletableFuture<Applied> command = propose();

        assertThat(outcomeOf(command)).isEqualTo(outcome);
        assertThatThrownBy(command::join).hasMessageContaining("HTTP status 404");
    }

    @Test
    void anUnresolvedCommandIsNotAcknowledgedAndLimitsThoseAfterIt() {
        script.add("UNKNOWN");

        proposeAll(MAX_PENDING);

        long first = commands.get(0).sequence();
        int retry =
                commands.stream().map(SessionRequest.Command::sequence).toList().lastIndexOf(first);
        assertThat(retry).isEqualTo(RaftSession.MAX_UNACKNOWLEDGED);
        assertThat(commands.subList(0, retry + 1)).allMatch(command -> command.acknowledgedUpTo() == first - 1);
        assertThat(commands).hasSize(MAX_PENDING + 1);
    }

    @Test
    void anIdleSessionAcknowledgesItsResultsOnceAndEndsWithTheClient() {
        proposeAll(100);

        time.pass(900);
        List<SessionRequest> early = List.copyOf(others);
        time.pass(5000);
        time.finish(client.close());

        assertThat(early).containsExactly(new SessionRequest.Open(99));
        assertThat(others.subList(1, others.size()))
                .containsExactly(
                        new SessionRequest.KeepAlive(1, lastCommand().sequence()), new SessionRequest.Close(1));
    }

    @Test
    void aMalformedReplyToOpeningFailsOnlyTheWaitingCommands() {
        opensSessions = false;
        assertThat(outcomeOf(propose())).isEqualTo("IllegalStateException");

        opensSessions = true;

        assertThat(outcomeOf(propose())).isEqualTo("Applied");
        assertThat(commands).hasSize(1);
    }

    @Test
    void aCancelledCommandIsNotRetriedAndFreesItsCapacityOnce() {
        script.addAll(List.of("UNKNOWN", "UNKNOWN"));
        CompletableFuture<Applied> cancelled = propose();
        time.pass(3);
        cancelled.cancel(false);
        time.pass(100);
        script.clear();

        List<CompletableFuture<Applied>> later =
                Stream.generate(this::propose).limit(MAX_PENDING + 1).toList();

        assertThat(commands).hasSize(1);
        assertThat(later.stream().filter(CompletableFuture::isDone)).containsExactly(later.get(MAX_PENDING));
    }

    private CompletableFuture<Applied> propose() {
        return client.propose(0, new byte[1], Completion.ON_EXECUTOR);
    }

    private void proposeAll(int count) {
        assertThat(Stream.generate(this::propose).limit(count).toList())
                .allMatch(future -> outcomeOf(future).equals("Applied"));
    }

    private String outcomeOf(CompletableFuture<Applied> future) {
        time.finish(future);
        return future.handle((applied, failure) ->
                        (failure == null ? applied : failure).getClass().getSimpleName())
                .join();
    }

    private SessionRequest.Command lastCommand() {
        return commands.get(commands.size() - 1);
    }

    @Override
    public long nanoTime() {
        return time.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        time.schedule(delayNanos, task);
    }

    @Override
    public Runnable send(
            URI endpoint, byte[] batch, long timeoutNanos, Consumer<List<Reply>> onReplies, Consumer<Ending> onEnd) {
        List<Item> items = Batch.decode(batch).items();
        if (("FOREIGN".equals(script.peek()) || "STAND_IN".equals(script.peek()))
                && !items.isEmpty()
                && SessionRequest.decode(ByteBuffer.wrap(items.get(0).payload()))
                        instanceof SessionRequest.Command command) {
            Ending.Kind kind = script.remove().equals("FOREIGN") ? Ending.Kind.WRONG_SERVER : Ending.Kind.STAND_IN;
            commands.add(command);
            time.in(1, () -> onEnd.accept(new Ending(kind, "HTTP status 404")));
            return () -> {};
        }
        List<Reply> replies = new ArrayList<>();
        for (Item item : items) {
            replies.add(replyTo(replies.size(), SessionRequest.decode(ByteBuffer.wrap(item.payload()))));
        }
        time.in(1, () -> {
            onReplies.accept(replies);
            onEnd.accept(Ending.COMPLETE);
        });
        return () -> {};
    }

    private Reply replyTo(int item, SessionRequest request) {
        if (!(request instanceof SessionRequest.Command command)) {
            others.add(request);
            boolean opens = opensSessions && request instanceof SessionRequest.Open;
            return ok(item, opens ? new SessionAnswer.Opened(others.size()) : new SessionAnswer.Closed());
        }
        commands.add(command);
        String next = script.isEmpty() ? "EXECUTED" : script.remove();
        return switch (next) {
            case "EXECUTED" -> ok(item, new SessionAnswer.Executed(commands.size(), 1, false, new byte[0]));
            case "DROPPED" -> ok(item, new SessionAnswer.ResultDropped(1, 1));
            case "CLOSED" -> ok(item, new SessionAnswer.Closed());
            case "FAILED" -> Reply.of(item, Reply.Status.INVALID, "the command failed with code 19: duplicate");
            case "GARBAGE" -> Reply.of(item, Reply.Status.OK, next);
            case "UNKNOWN", "INVALID", "FORBIDDEN", "OTHER_HISTORY" -> Reply.of(item, Reply.Status.valueOf(next), next);
            default -> ok(item, new SessionAnswer.Refused(SessionRefusal.valueOf(next)));
        };
    }

    private static Reply ok(int item, SessionAnswer answer) {
        return new Reply(item, Reply.Status.OK, answer.encode());
    }
}
