package io.balsa.raft.internal.host;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * A question of a {@link LoadSurvey}, or its answer. Hosts that share no group have no link, so the record names its route: a
 * question travels along it, and the answer travels back. Later releases may append fields.
 *
 * <pre>
 *   record: kind (u8; 0 asks, 1 answers), survey (i64), route (ids), and in an answer:
 *           busy (u8), leaders (i32), successors (ids), peers (ids)
 *   ids:    count (i32), ids (i64 each)
 * </pre>
 *
 * @param route the hosts on the way from the asking host to the asked host
 */
record SurveyRecord(long survey, List<NodeId> route, Optional<Answer> answer) {

    /**
     * What a host says about itself.
     *
     * @param busy whether the asking host must wait for this one to finish balancing
     * @param peers the hosts that can be asked through this one
     */
    record Answer(boolean busy, LeaderPlan.Load load, List<NodeId> peers) {}

    ByteBuffer encode() {
        int ids = route.size()
                + answer.map(it -> it.load.successors().size() + it.peers.size())
                        .orElse(0);
        ByteBuffer out = ByteBuffer.allocate(2 + 4 * Integer.BYTES + (1 + ids) * Long.BYTES);
        putIds(out.put((byte) (answer.isPresent() ? 1 : 0)).putLong(survey), route);
        answer.ifPresent(it -> {
            putIds(out.put((byte) (it.busy ? 1 : 0)).putInt(it.load.leaders()), it.load.successors());
            putIds(out, it.peers);
        });
        return out.flip();
    }

    private static void putIds(ByteBuffer out, Collection<NodeId> ids) {
        out.putInt(ids.size());
        ids.forEach(id -> out.putLong(id.value()));
    }

    static SurveyRecord decode(ByteBuffer in) {
        try {
            boolean answers = in.get() != 0;
            return new SurveyRecord(in.getLong(), ids(in), answers ? Optional.of(answer(in)) : Optional.empty());
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new MalformedMessageException("invalid survey record", e);
        }
    }

    private static Answer answer(ByteBuffer in) {
        return new Answer(in.get() != 0, new LeaderPlan.Load(in.getInt(), new TreeSet<>(ids(in))), ids(in));
    }

    private static List<NodeId> ids(ByteBuffer in) {
        List<NodeId> ids = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            ids.add(NodeId.of(in.getLong()));
        }
        return ids;
    }
}
