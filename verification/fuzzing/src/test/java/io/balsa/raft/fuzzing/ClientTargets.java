package io.balsa.raft.fuzzing;

import io.balsa.raft.coordination.CoordinationTargets;
import io.balsa.raft.internal.shared.session.SessionAnswer;
import io.balsa.raft.internal.shared.session.SessionRefusal;
import io.balsa.raft.internal.shared.session.SessionRequest;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.remote.admin.AdminTargets;
import io.balsa.raft.remote.protocol.Batch;
import io.balsa.raft.remote.protocol.Item;
import io.balsa.raft.remote.protocol.Reply;
import io.balsa.raft.remote.protocol.ReplyDecoder;
import io.balsa.raft.remote.protocol.ResultWithHistory;
import io.balsa.raft.remote.protocol.WatchBatch;
import io.balsa.raft.remote.routing.PathTargets;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The parsers of what clients and servers send to each other. */
final class ClientTargets {

    private static final Item READ = new Item(Item.Kind.LINEARIZABLE_READ, 7, 0, Samples.payload(), 5);

    private ClientTargets() {}

    static List<Target<?>> all() {
        List<Target<?>> all = new ArrayList<>(batches());
        all.addAll(sessions());
        all.addAll(CoordinationTargets.protocol());
        all.addAll(AdminTargets.all());
        all.add(PathTargets.requestPath());
        return all;
    }

    private static List<Target<?>> batches() {
        Item session = Item.session(0, new SessionRequest.Open(100).encode());
        WatchBatch.Condition condition = new WatchBatch.Condition(100, new byte[32]);
        return List.of(
                Target.ofBytes("batch", Batch::decode)
                        .throwing(IllegalArgumentException.class)
                        .roundTrip(Batch::encode)
                        .seededWith(
                                batch(session).encode(),
                                batch(session.in(Item.ASK), READ).encode()),
                Target.ofBytes("watch-batch", WatchBatch::decode)
                        .throwing(IllegalArgumentException.class)
                        .roundTrip(WatchBatch::encode)
                        .seededWith(new WatchBatch(2, List.of(1L), List.of(condition), batch(READ)).encode()),
                Target.ofBuffer("replies", in -> new ReplyDecoder().accept(in))
                        .throwing(IllegalArgumentException.class)
                        .roundTrip(Reply::encode)
                        .checking(ClientTargets::requireSameInChunks)
                        .seededWith(Reply.encode(List.of(
                                Reply.of(0, Reply.Status.DIRECTORY, "http://a:1"), Reply.of(1, Reply.Status.OK, "")))),
                Target.ofBytes("result-with-history", ResultWithHistory::decode)
                        .seededWith(new ResultWithHistory(5, Samples.payload()).encode()));
    }

    private static Batch batch(Item... items) {
        return new Batch("shop", 1000, 7, List.of(items));
    }

    private static void requireSameInChunks(byte[] input, List<Reply> whole) {
        ReplyDecoder decoder = new ReplyDecoder();
        List<Reply> replies = new ArrayList<>();
        int chunkBytes = 1 + input.length % 11;
        for (int at = 0; at < input.length; at += chunkBytes) {
            replies.addAll(decoder.accept(ByteBuffer.wrap(input, at, Math.min(chunkBytes, input.length - at))));
        }
        Target.require(Arrays.equals(Reply.encode(whole), Reply.encode(replies)), "chunks give other replies");
    }

    private static List<Target<?>> sessions() {
        return List.of(
                Target.ofBuffer("session-request", SessionRequest::decode)
                        .throwing(IllegalArgumentException.class)
                        .canonical(SessionRequest::encode)
                        .checking((input, request) -> { // no request may leave a table that cannot be restored
                            SessionTable table = Samples.sessions();
                            Samples.apply(table, 5, request);
                            SessionTable.readFrom(new DataInputStream(
                                    new ByteArrayInputStream(Bytes.written(table.capture()::writeTo))));
                        })
                        .seededWith(
                                new SessionRequest.Open(100).encode(),
                                new SessionRequest.KeepAlive(1, 1).encode(),
                                new SessionRequest.Close(1).encode(),
                                new SessionRequest.Command(1, 3, 1, ByteBuffer.wrap(Samples.payload())).encode()),
                Target.ofBytes("session-answer", SessionAnswer::decode)
                        .throwing(IllegalArgumentException.class)
                        .canonical(SessionAnswer::encode)
                        .seededWith(
                                new SessionAnswer.Opened(1).encode(),
                                new SessionAnswer.KeptAlive().encode(),
                                new SessionAnswer.Closed().encode(),
                                new SessionAnswer.Executed(9, 2, false, Samples.payload()).encode(),
                                new SessionAnswer.ResultDropped(9, 2).encode(),
                                new SessionAnswer.Refused(SessionRefusal.SESSION_EXPIRED).encode()));
    }
}
