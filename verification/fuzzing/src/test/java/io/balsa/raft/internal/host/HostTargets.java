package io.balsa.raft.internal.host;

import static io.balsa.raft.fuzzing.Samples.ONE;
import static io.balsa.raft.fuzzing.Samples.TWO;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.fuzzing.Bytes;
import io.balsa.raft.fuzzing.Samples;
import io.balsa.raft.fuzzing.Target;
import io.balsa.raft.internal.core.message.MalformedMessageException;
import io.balsa.raft.internal.runtime.agent.Hosting;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Transport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;

/** The parsers of what hosts send to each other. */
public final class HostTargets {

    private static final int GROUP = 7;
    private static final SurveyRecord QUESTION = new SurveyRecord(1, List.of(ONE, TWO), Optional.empty());

    private HostTargets() {}

    public static Target<?> survey() {
        SurveyRecord.Answer answer = new SurveyRecord.Answer(false, new LeaderPlan.Load(3, Set.of(ONE)), List.of(ONE));
        return Target.ofBuffer("survey", SurveyRecord::decode)
                .throwing(MalformedMessageException.class)
                .roundTrip(record -> Bytes.of(record.encode()))
                .seededWith(
                        Bytes.of(QUESTION.encode()),
                        Bytes.of(new SurveyRecord(1, QUESTION.route(), Optional.of(answer)).encode()));
    }

    /** Includes the beats and signals, which {@link Liveness} parses as it acts on them. */
    public static Target<?> bundle() {
        Host one = new Host(TWO);
        Host two = new Host(ONE);
        byte[] first = two.send();
        byte[] echo = one.receive(first).send();
        return Target.ofBytes("bundle", input -> new Host(ONE).receive(input))
                .throwing(MalformedMessageException.class)
                .seededWith(first, echo);
    }

    /** One end of a link, with a transport that only records. */
    private static final class Host {
        private final List<ByteBuffer> sent = new ArrayList<>();
        private final Bundler bundler = new Bundler(transport(), 1 << 20, Integer.MAX_VALUE, 1);
        private final Liveness liveness;
        private final NodeId peer;

        Host(NodeId peer) {
            this.peer = peer;
            liveness = new Liveness(
                    () -> 0,
                    new SplittableRandom(peer.value()),
                    bundler,
                    Map.of(GROUP, new GroupTransport(null, null, ONE)),
                    1000);
            liveness.use(peer);
            liveness.wakePeers(GROUP);
        }

        private Transport transport() {
            return new Transport() {
                @Override
                public void start(NodeIdentity identity, Receiver receiver) {}

                @Override
                public void members(Collection<Member> members) {}

                @Override
                public void send(NodeId to, Frame frame) {
                    sent.addAll(frame.parts());
                }

                @Override
                public void flush() {}

                @Override
                public void close() {}
            };
        }

        byte[] send() {
            liveness.tick(new Liveness.Condition(true, false, false));
            liveness.signal(peer, GROUP, new Hosting.Signal(Hosting.Signal.Kind.QUIESCE, 2, 9, 3));
            bundler.sendRecord(peer, Bundler.SURVEY, Bundler.GROUP, QUESTION.encode());
            bundler.sendRecord(peer, Bundler.FRAME, GROUP, ByteBuffer.wrap(Samples.payload()));
            bundler.flush();
            return Bytes.of(sent);
        }

        Host receive(byte[] bundle) {
            Bundler.read(ByteBuffer.wrap(bundle), (type, group, body) -> {
                switch (type) {
                    case Bundler.SIGNAL -> liveness.onSignal(peer, group, body);
                    case Bundler.BEAT -> liveness.onBeat(peer, body);
                    default -> {} // messages and surveys have their own targets
                }
            });
            return this;
        }
    }
}
