package io.balsa.raft.testkit.conformance;

import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.testkit.conformance.TransportConformance.Check;
import io.balsa.raft.testkit.conformance.TransportFixture.Peer;
import io.balsa.raft.testkit.conformance.TransportFixture.Received;
import io.balsa.raft.transport.Frame;
import io.balsa.raft.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The {@linkplain TransportConformance#connectionChecks connection checks}. Each starts with two connected nodes. */
final class ConnectionChecks {

    private static final int BURST = 10_000;

    private final TransportFixture fixture;
    private final Peer one;
    private final Peer two;

    private ConnectionChecks(TransportFixture fixture) {
        this.fixture = fixture;
        one = fixture.start(1);
        two = fixture.start(2);
        one.setMembers(two.member());
        two.setMembers(one.member());
        // Connect both ways. Frames arrive in order, so no earlier test frame is in flight afterwards.
        fixture.deliver(one, two, numbered(Lane.ENTRIES, -1));
        fixture.deliver(two, one, numbered(Lane.ENTRIES, -1));
        one.received.clear();
        two.received.clear();
    }

    static List<Check> all() {
        List<Check> checks = new ArrayList<>();
        for (Lane lane : Lane.values()) {
            String suffix = "-in-lane-" + lane.name().toLowerCase(Locale.ROOT);
            checks.add(check("delivers-once-both-ways" + suffix, it -> it.deliversOnceBothWays(lane)));
            checks.add(check("keeps-order-under-load" + suffix, it -> it.keepsOrderUnderLoad(lane)));
            if (lane == Lane.ENTRIES || lane == Lane.BULK) {
                checks.add(check("carries-a-large-frame" + suffix, it -> it.carriesALargeFrame(lane)));
            }
        }
        checks.add(check("allows-concurrent-senders", ConnectionChecks::allowsConcurrentSenders));
        checks.add(check("drops-frames-for-non-members", ConnectionChecks::dropsFramesForNonMembers));
        checks.add(check("drops-frames-for-former-members", ConnectionChecks::dropsFramesForFormerMembers));
        checks.add(check("reports-a-closed-peer", ConnectionChecks::reportsAClosedPeer));
        checks.add(check("ignores-calls-after-close", ConnectionChecks::ignoresCallsAfterClose));
        checks.add(check("is-silent-after-close-under-load", ConnectionChecks::isSilentAfterCloseUnderLoad));
        return List.copyOf(checks);
    }

    private static Check check(String name, Consumer<ConnectionChecks> body) {
        return new Check(name, fixture -> body.accept(new ConnectionChecks(fixture)));
    }

    private void deliversOnceBothWays(Lane lane) {
        ByteBuffer head = ByteBuffer.wrap(new byte[] {9, 1, 2, 9}, 1, 2);
        ByteBuffer tail = ByteBuffer.wrap(new byte[] {3});
        one.send(two, new Frame(7, lane, List.of(head, tail)));
        two.send(one, new Frame(-8, lane, List.of(tail)));
        expectExactly(two, List.of(new Received(one.id, 7, ByteBuffer.wrap(new byte[] {1, 2, 3}))));
        expectExactly(one, List.of(new Received(two.id, -8, ByteBuffer.wrap(new byte[] {3}))));
    }

    private void keepsOrderUnderLoad(Lane lane) {
        for (int number = 0; number < BURST; number++) {
            one.transport.send(two.id, numbered(lane, number));
            if (number % 7 == 0) {
                one.transport.flush();
            }
        }
        one.transport.flush();
        fixture.await("the last frame is lost", () -> numbers().contains(BURST - 1));
        // A newer heartbeat may replace a queued one.
        Expect.equal(
                numbers(), lane == Lane.HEARTBEAT ? numbers().stream().sorted().toList() : range(0, BURST), "frames");
    }

    private void carriesALargeFrame(Lane lane) {
        byte[] bytes = new byte[Math.min(4 << 20, one.transport.maxFrameBytes(lane) / 2)];
        new Random(1).nextBytes(bytes);
        ByteBuffer large = ByteBuffer.wrap(bytes);
        int cut = bytes.length / 4 + 1;
        Frame small = numbered(lane, 5);
        one.transport.send(
                two.id, new Frame(1, lane, List.of(large.slice(0, cut), large.slice(cut, bytes.length - cut))));
        one.send(two, small);
        expectExactly(
                two, List.of(new Received(one.id, 1, large), new Received(one.id, small.group(), small.joined())));
    }

    private void allowsConcurrentSenders() {
        int half = BURST / 2;
        CompletableFuture.allOf(startSending(Lane.URGENT, 0, half), startSending(Lane.ENTRIES, half, BURST))
                .join();
        fixture.await("frames are lost", () -> two.received.size() >= BURST);
        Expect.equal(numbers().stream().filter(number -> number < half).toList(), range(0, half), "urgent frames");
        Expect.equal(numbers().stream().filter(number -> number >= half).toList(), range(half, BURST), "entries");
    }

    private void dropsFramesForNonMembers() {
        one.transport.send(NodeId.of(3), numbered(Lane.ENTRIES, 1));
        one.send(two, numbered(Lane.ENTRIES, 2));
        fixture.await("the frame for a member is lost", () -> !two.received.isEmpty());
        Expect.equal(numbers(), List.of(2), "frames");
    }

    private void dropsFramesForFormerMembers() {
        Frame frame = fixture.newFrame(Lane.ENTRIES);
        one.setMembers();
        one.send(two, frame);
        one.setMembers(two.member());
        fixture.awaitLink(one, two, Lane.ENTRIES);
        Expect.that(!two.hasReceived(one, frame), "a frame for a former member was delivered");
    }

    private void reportsAClosedPeer() {
        two.transport.close();
        fixture.await("a closed peer is not reported as unreachable", () -> one.unreachable.contains(two.id));
    }

    private void ignoresCallsAfterClose() {
        one.transport.close();
        one.transport.close();
        one.send(two, numbered(Lane.ENTRIES, 1));
        one.setMembers();
        Expect.that(two.received.isEmpty(), "a closed transport sent a frame");
    }

    private void isSilentAfterCloseUnderLoad() {
        CompletableFuture<Void> sender = startSending(Lane.ENTRIES, 0, 5 * BURST);
        fixture.await("frames are lost", () -> !two.received.isEmpty());
        two.transport.close();
        int callsAtClose = two.received.size() + two.unreachable.size();
        sender.join();
        fixture.await("a closed peer is not reported as unreachable", () -> !one.unreachable.isEmpty());
        Expect.equal(two.received.size() + two.unreachable.size(), callsAtClose, "calls to the receiver");
    }

    private CompletableFuture<Void> startSending(Lane lane, int from, int to) {
        return CompletableFuture.runAsync(
                () -> range(from, to).forEach(number -> one.send(two, numbered(lane, number))),
                task -> new Thread(task, "conformance-sender").start());
    }

    private void expectExactly(Peer receiver, List<Received> frames) {
        fixture.await("frames are lost", () -> receiver.received.size() >= frames.size());
        Expect.equal(List.copyOf(receiver.received), frames, "frames at " + receiver.id);
    }

    /** The numbers of the frames that node 2 has received. */
    private List<Integer> numbers() {
        return two.received.stream()
                .map(frame -> frame.payload().duplicate().getInt())
                .toList();
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private static Frame numbered(Lane lane, int number) {
        return new Frame(
                TransportFixture.GROUP,
                lane,
                List.of(ByteBuffer.allocate(Integer.BYTES).putInt(0, number)));
    }
}
