package io.balsa.raft.testkit.conformance;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.HeartbeatReply;
import io.balsa.raft.internal.core.message.MessageCodec;
import io.balsa.raft.testkit.conformance.TransportFixture.Peer;
import io.balsa.raft.testkit.conformance.TransportFixture.Received;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import io.balsa.raft.transport.TransportException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks a {@link io.balsa.raft.transport.Transport} against its contract, with any test framework. With JUnit:
 *
 * <pre>{@code
 * TransportConformance.checks().stream().map(check -> dynamicTest(check.name(), () -> check.run(new MyTransports())))
 * }</pre>
 *
 * <p>A transport over reliable connections should also pass the {@link #connectionChecks} and the
 * {@link #congestionChecks}. Authentication is not checked.
 */
public final class TransportConformance {

    /** One rule of the contract. Immutable. */
    public static final class Check {

        private final String name;
        private final Consumer<TransportFixture> body;

        Check(String name, Consumer<TransportFixture> body) {
            this.name = name;
            this.body = body;
        }

        /** A hyphenated name that stays the same in later versions. */
        public String name() {
            return name;
        }

        /**
         * Runs the check on the calling thread and closes the transports it created.
         *
         * @throws AssertionError if the transport breaks the rule or throws; the message begins with the check's name
         */
        public void run(TransportUnderTest subject) {
            try (TransportFixture fixture = new TransportFixture(subject)) {
                body.accept(fixture);
            } catch (RuntimeException e) {
                throw new AssertionError(name + ": " + e.getMessage(), e);
            }
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static final List<Check> CHECKS = List.of(
            new Check("delivers-every-lane-and-group", TransportConformance::deliversEveryLaneAndGroup),
            new Check("joins-parts-without-consuming-them", TransportConformance::joinsPartsWithoutConsumingThem),
            new Check("delivers-bursts-in-order", TransportConformance::deliversBurstsInOrder),
            new Check("honours-its-frame-limit", TransportConformance::honoursItsFrameLimit),
            new Check("drops-frames-for-unknown-peers", TransportConformance::dropsFramesForUnknownPeers),
            new Check("replies-to-a-non-member", TransportConformance::repliesToANonMember),
            new Check("learns-an-address-advertised-later", TransportConformance::learnsAnAddressAdvertisedLater),
            new Check("replies-to-a-member-that-moved", TransportConformance::repliesToAMemberThatMoved),
            new Check("survives-a-stale-advertised-address", TransportConformance::survivesAStaleAdvertisedAddress),
            new Check("never-delivers-to-another-node", TransportConformance::neverDeliversToAnotherNode),
            new Check("rejects-other-clusters", TransportConformance::rejectsOtherClusters),
            new Check("survives-unusable-addresses", TransportConformance::survivesUnusableAddresses),
            new Check("allows-calls-from-the-receiver", TransportConformance::allowsCallsFromTheReceiver),
            new Check("is-silent-after-close", TransportConformance::isSilentAfterClose));

    private TransportConformance() {}

    /** The checks that every transport must pass. */
    public static List<Check> checks() {
        return CHECKS;
    }

    /**
     * Further checks for a transport over reliable, ordered connections such as TCP. They expect the transport to
     * deliver each frame exactly once while connected, to queue 10,000 small frames per lane, and to report a closed
     * peer as unreachable. Some checks send from other threads, so they do not suit a simulated network.
     */
    public static List<Check> connectionChecks() {
        return ConnectionChecks.all();
    }

    /**
     * Further checks that imitate a stalled peer by blocking its receiver. They expect sending not to block, a lane to
     * queue less than 256 MiB, and a full lane to cost the other lanes no frame. They do not measure latency. The
     * transport must deliver on threads of its own, so they do not suit a simulated network.
     */
    public static List<Check> congestionChecks() {
        return CongestionChecks.all();
    }

    /**
     * Runs all {@link #checks}.
     *
     * @throws AssertionError for the first that fails
     */
    public static void assertConforms(TransportUnderTest subject) {
        CHECKS.forEach(check -> check.run(subject));
    }

    private static void deliversEveryLaneAndGroup(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.setMembers(two.member());
        long round = 0;
        for (Lane lane : Lane.values()) {
            for (int group : new int[] {0, -1, Integer.MAX_VALUE}) {
                List<ByteBuffer> message = MessageCodec.encode(new HeartbeatReply(
                        /* term= */ 1, one.id, two.id, ++round, /* storeId= */ 1, /* leasePromiseNanos= */ 0));
                fixture.deliver(one, two, new Frame(group, lane, message));
            }
        }
    }

    private static void joinsPartsWithoutConsumingThem(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.setMembers(two.member());
        ByteBuffer slice = ByteBuffer.wrap(new byte[] {1, 2, 3, 4}, 1, 2).asReadOnlyBuffer();
        ByteBuffer direct = ByteBuffer.allocateDirect(3).put(1, (byte) 9);
        Frame frame = new Frame(TransportFixture.GROUP, Lane.ENTRIES, List.of(slice, ByteBuffer.allocate(0), direct));
        ByteBuffer before = frame.joined();
        fixture.deliver(one, two, frame);
        Expect.that(frame.joined().equals(before), "the sender's buffers have changed");
    }

    private static void deliversBurstsInOrder(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.setMembers(two.member());
        for (Lane lane : List.of(Lane.URGENT, Lane.ENTRIES, Lane.BULK)) {
            fixture.awaitLink(one, two, lane);
            List<Frame> burst =
                    Stream.generate(() -> fixture.newFrame(lane)).limit(30).toList();
            burst.forEach(frame -> one.transport.send(two.id, frame));
            one.transport.flush();
            fixture.await(
                    "frames are lost in lane " + lane,
                    () -> burst.stream().allMatch(frame -> two.hasReceived(one, frame)));
            List<ByteBuffer> sent = burst.stream().map(Frame::joined).toList();
            List<ByteBuffer> arrived = two.received.stream()
                    .map(Received::payload)
                    .filter(sent::contains)
                    .distinct()
                    .toList();
            Expect.that(!fixture.keepsOrder() || arrived.equals(sent), "frames are reordered in lane " + lane);
        }
    }

    private static void honoursItsFrameLimit(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.setMembers(two.member());
        for (Lane lane : Lane.values()) {
            int limit = one.transport.maxFrameBytes(lane);
            Expect.that(
                    limit > 0 && (limit <= Frame.MAX_BYTES || lane == Lane.ENTRIES),
                    "the limit of lane " + lane + " is " + limit);
            Frame tooLarge = new Frame(TransportFixture.GROUP, lane, List.of(ByteBuffer.allocate(limit + 1)));
            fixture.deliver(one, two, fixture.newFrame(lane)); // leaves the queue empty
            one.send(two, tooLarge);
            Frame largest = new Frame(TransportFixture.GROUP, lane, List.of(ByteBuffer.allocate(limit)));
            one.send(two, largest);
            Received expected = new Received(one.id, largest.group(), largest.joined());
            fixture.await("a frame at the limit is lost in lane " + lane, () -> two.received.contains(expected));
            Expect.that(!two.hasReceived(one, tooLarge), "a frame above the limit arrives in lane " + lane);
            two.received.clear();
        }
    }

    private static void dropsFramesForUnknownPeers(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        Frame frame = fixture.newFrame(Lane.ENTRIES);
        one.send(two, frame);
        one.setMembers(two.member());
        fixture.awaitLink(one, two, Lane.ENTRIES);
        Expect.that(
                !two.hasReceived(one, frame),
                "a frame was delivered although its receiver was unknown when it was sent");
    }

    private static void repliesToANonMember(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.advertise();
        one.setMembers(two.member());
        fixture.awaitLink(one, two, Lane.URGENT);
        for (Lane lane : Lane.values()) {
            fixture.awaitLink(two, one, lane);
        }
        two.setMembers(fixture.start(3).member());
        fixture.awaitLink(two, one, Lane.URGENT);
    }

    private static void learnsAnAddressAdvertisedLater(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.setMembers(two.member());
        fixture.awaitLink(one, two, Lane.URGENT);
        one.advertise();
        fixture.awaitLink(one, two, Lane.URGENT);
        fixture.awaitLink(two, one, Lane.URGENT);
    }

    private static void repliesToAMemberThatMoved(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.setMembers(two.member());
        fixture.awaitLink(one, two, Lane.URGENT);
        two.transport.close();
        Peer moved = fixture.start(2);
        moved.advertise();
        moved.setMembers(one.member());
        fixture.awaitLink(moved, one, Lane.URGENT);
        fixture.awaitLink(one, moved, Lane.URGENT);
        fixture.awaitLink(one, moved, Lane.BULK);
    }

    private static void survivesAStaleAdvertisedAddress(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        Member stale = two.member();
        two.transport.close();
        Peer moved = fixture.start(2);
        moved.transport.advertise(stale.address());
        moved.setMembers(one.member());
        one.setMembers(stale);
        one.send(moved, fixture.newFrame(Lane.URGENT));
        fixture.awaitLink(moved, one, Lane.URGENT);
        one.setMembers(moved.member());
        fixture.awaitLink(one, moved, Lane.URGENT);
    }

    private static void neverDeliversToAnotherNode(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        Peer three = fixture.start(3);
        one.setMembers(new Member(two.id, three.member().address()), three.member());
        Frame frame = fixture.newFrame(Lane.URGENT);
        one.send(two, frame);
        fixture.deliver(one, three, fixture.newFrame(Lane.URGENT));
        Expect.that(
                !three.hasReceived(one, frame),
                "a frame for n2 was delivered to n3, which listens at the address given for n2");
    }

    private static void rejectsOtherClusters(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        Peer foreign;
        try {
            foreign = fixture.start("another", 3);
        } catch (TransportException _) {
            return; // its credentials are valid for one cluster only
        }
        one.setMembers(two.member(), foreign.member());
        two.setMembers(one.member());
        foreign.setMembers(one.member());
        for (int round = 0; round < 25; round++) { // the member's frames give the foreign ones time to arrive
            for (Lane lane : Lane.values()) {
                foreign.send(one, fixture.newFrame(lane));
                fixture.awaitLink(two, one, lane);
            }
        }
        Expect.that(
                one.received.stream().noneMatch(frame -> frame.from().equals(foreign.id)),
                "a frame from another cluster was delivered");
    }

    private static void survivesUnusableAddresses(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        one.transport.checkAddress(two.member().address());
        for (String address : List.of("n3:http://[", "not an address", "[", "a\r\nb")) {
            try {
                one.transport.checkAddress(address);
            } catch (IllegalArgumentException e) {
                Expect.that(String.valueOf(e.getMessage()).contains(address), "the error does not name " + address);
            }
            one.transport.advertise(address);
            one.setMembers(Member.of(3, address), two.member());
            one.transport.send(NodeId.of(3), fixture.newFrame(Lane.URGENT));
            fixture.awaitLink(one, two, Lane.URGENT);
        }
        Expect.equal(one.transport.failure(), Optional.empty(), "failure()");
    }

    private static void allowsCallsFromTheReceiver(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        Member first = one.member();
        Member second = two.member();
        Frame reply = fixture.newFrame(Lane.URGENT);
        two.onFrame = _ -> {
            two.transport.advertise(second.address());
            two.setMembers(first);
            two.send(one, reply);
        };
        one.setMembers(second);
        fixture.await("a reply sent within onFrame does not arrive", () -> {
            one.send(two, fixture.newFrame(Lane.URGENT));
            return one.hasReceived(two, reply);
        });
    }

    private static void isSilentAfterClose(TransportFixture fixture) {
        Peer one = fixture.start(1);
        Peer two = fixture.start(2);
        Peer three = fixture.start(3);
        one.setMembers(two.member(), three.member());
        two.setMembers(one.member());
        fixture.awaitLink(one, two, Lane.URGENT);
        fixture.awaitLink(two, one, Lane.URGENT);
        two.transport.close();
        two.transport.close();
        Frame frame = fixture.newFrame(Lane.URGENT);
        one.send(two, frame);
        two.send(one, frame);
        fixture.deliver(one, three, fixture.newFrame(Lane.URGENT));
        Expect.that(
                !two.hasReceived(one, frame) && !one.hasReceived(two, frame),
                "a closed transport sent or received a frame");
        Expect.equal(one.transport.failure(), Optional.empty(), "failure() after a peer closed");
        Expect.equal(two.transport.failure(), Optional.empty(), "failure() after close");
    }
}
