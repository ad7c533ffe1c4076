package io.balsa.raft.internal.core;

import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.MembershipChange;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.internal.core.message.Message;
import io.balsa.raft.storage.HardState;
import io.balsa.raft.storage.LogPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A cluster driven by a script of one command per line. Messages wait in the network until they are delivered, and
 * writes wait at the disk until they are persisted.
 *
 * <pre>
 *   nodes 3                  starts servers 1 to 3 as voters
 *   learners 4               adds server 4 as a learner; must precede "nodes"
 *   no-prevote               disables PreVote; must precede "nodes"
 *   stores                   records each voter's store id in the membership; must precede "nodes"
 *   non-members 4            starts server 4 outside the membership; must follow "nodes"
 *   batch 1                  limits the bytes of entries in one message; must precede "nodes"
 *   history 2 1 1 3          gives server 2 entries of these terms; must precede all events
 *   term 2 5                 sets the stored term of server 2; must precede all events
 *   time 50ms, tick 2 50ms   advances the clock of all servers, or of one
 *   campaign 1               advances the clock of server 1 until it campaigns
 *   propose 1 x y            proposes the commands x and y to server 1
 *   read 1                   requests a read from server 1
 *   change 1 voter:4 learner:5 promote:6 demote:2 remove:3
 *                            requests this change from server 1
 *   transfer 1 2             transfers leadership from server 1 to 2
 *   snapshot 1 7 250         server 1 takes a snapshot as of entry 7, of 250 bytes
 *   store 1                  server 1 stores the snapshot chunks that it received
 *   wipe 1                   like restart, but with an empty disk
 *   persist, persist 1       syncs the pending writes of all servers, or of one
 *   persist 1 2              syncs the oldest two pending writes of server 1
 *   slow 1                   server 1 syncs only on "persist 1", not on "persist"
 *   load 1                   completes the pending loads of server 1
 *   deliver, deliver 1->2    delivers all messages, or one link's; likewise drop and duplicate
 *   crash 1, restart 1       stops or restarts a server, which loses its unsynced writes
 *   isolate 1, heal          drops a server's messages until healed
 *   stabilize                persists and delivers until the cluster is idle
 *   log 1, status, network   prints the state
 * </pre>
 */
final class ScriptedCluster {

    private final SortedMap<Long, TestServer> servers = new TreeMap<>();
    private final Set<Long> crashed = new HashSet<>();
    private final Set<Long> isolated = new HashSet<>();
    private final Set<Long> slow = new HashSet<>();
    private List<Message> network = new ArrayList<>();
    private final List<String> output = new ArrayList<>();
    private final Set<Long> learners = new HashSet<>();
    private boolean preVote = true;
    private int batchBytes = 1 << 10;
    private boolean stores;
    private long lastRead;
    private long lastRequest;
    private long lastStore = 900;

    /** Runs one command and returns its output. */
    List<String> run(String line) {
        String[] words = line.strip().split("\\s+", -1);
        String[] args = Arrays.copyOfRange(words, 1, words.length);
        output.clear();
        switch (words[0]) {
            case "nodes" -> start(Long.parseLong(args[0]));
            case "learners" -> learners.addAll(numbers(args));
            case "no-prevote" -> preVote = false;
            case "batch" -> batchBytes = Integer.parseInt(args[0]);
            case "load" -> onServers(args[0], TestServer::completeLoads);
            case "history" -> setLog(args);
            case "term" -> setTerm(Long.parseLong(args[0]), Long.parseLong(args[1]));
            case "time" -> onServers("", server -> server.advanceTime(nanos(args[0])));
            case "tick" -> onServers(args[0], server -> server.advanceTime(nanos(args[1])));
            case "campaign" -> onServers(args[0], ScriptedCluster::advanceUntilCampaign);
            case "propose" -> propose(args);
            case "stores" -> stores = true;
            case "non-members" -> numbers(args).forEach(this::startNonMember);
            case "change" -> change(args);
            case "transfer" -> {
                NodeId target = NodeId.of(Long.parseLong(args[1]));
                onServers(
                        args[0],
                        server -> server.handle(new Input.TransferRequested(++lastRequest, Optional.of(target))));
            }
            case "snapshot" ->
                onServers(args[0], server -> server.takeSnapshot(Long.parseLong(args[1]), Long.parseLong(args[2])));
            case "store" -> onServers(args[0], TestServer::storeChunks);
            case "wipe" -> wipe(Long.parseLong(args[0]));
            case "read" -> onServers(args[0], server -> server.handle(new Input.ReadRequested(++lastRead)));
            case "persist" -> persist(args);
            case "slow" -> slow.addAll(numbers(args));
            case "deliver" -> deliver(args);
            case "drop" -> take(args).forEach(message -> record("lost " + GoldenText.of(message)));
            case "duplicate" -> network.addAll(matching(args));
            case "crash" -> crashed.addAll(numbers(args));
            case "restart" -> restart(Long.parseLong(args[0]));
            case "isolate" -> isolated.addAll(numbers(args));
            case "heal" -> isolated.clear();
            case "stabilize" -> stabilize();
            case "log" -> record(GoldenText.log(server(Long.parseLong(args[0]))));
            case "status" ->
                servers.forEach((id, server) ->
                        record(crashed.contains(id) ? "n" + id + " is down" : GoldenText.status(server)));
            case "network" -> network.forEach(message -> record(GoldenText.of(message)));
            default -> throw new IllegalArgumentException("unknown command: " + line);
        }
        return List.copyOf(output);
    }

    private void record(String line) {
        output.add(line);
    }

    // --- setup ---

    private void start(long count) {
        Set<Long> voters = new HashSet<>();
        for (long id = 1; id <= count; id++) {
            voters.add(id);
        }
        Membership membership = Setup.membership(voters, Set.of(), learners);
        membership.members().keySet().forEach(id -> startServer(id, membership, new TestDisk(LogPosition.ZERO)));
    }

    private void startServer(NodeId id, Membership membership, TestDisk disk) {
        Setup setup = Setup.of(membership)
                .maxBatchBytes(batchBytes)
                .snapshots(/* trailingEntries= */ 0, /* chunkBytes= */ 100, /* bytesPerSecond= */ 0);
        setup = preVote ? setup : setup.withoutPreVote();
        if (stores && disk.storeId() == 0) {
            disk.storeId(Setup.storeOf(id.value()));
        }
        Membership initialMembership = stores ? setup.withStoreIds().initialMembership() : membership;
        servers.put(id.value(), new TestServer(id, setup.settings(), initialMembership, disk, id.value()));
    }

    private void startNonMember(long id) {
        startServer(NodeId.of(id), server(servers.firstKey()).initialMembership(), new TestDisk(LogPosition.ZERO));
    }

    private void change(String[] args) {
        MembershipChange change = MembershipChange.begin();
        for (String word : Arrays.copyOfRange(args, 1, args.length)) {
            NodeId id = NodeId.of(Long.parseLong(word.substring(word.indexOf(':') + 1)));
            Member member = Member.of(id.value(), "n" + id.value());
            change = switch (word.substring(0, word.indexOf(':'))) {
                case "voter" -> change.addVoter(member);
                case "learner" -> change.addLearner(member);
                case "promote" -> change.promote(id);
                case "demote" -> change.demote(id);
                case "remove" -> change.remove(id);
                default -> throw new IllegalArgumentException("unknown step: " + word);
            };
        }
        MembershipChange wanted = change;
        onServers(args[0], server -> server.handle(new Input.ChangeRequested(++lastRequest, wanted)));
    }

    private void wipe(long id) {
        crashed.remove(id);
        server(id).restartWiped(++lastStore, id + 1_000);
    }

    private void setLog(String[] args) {
        TestServer server = server(Long.parseLong(args[0]));
        TestDisk disk = new TestDisk(LogPosition.ZERO);
        for (int i = 1; i < args.length; i++) {
            long term = Long.parseLong(args[i]);
            disk.write(Setup.run(i, term, term + "." + i));
            disk.write(new HardState(term, Optional.empty()));
        }
        startServer(server.self(), server.core().membership(), disk);
    }

    private void setTerm(long id, long term) {
        TestServer server = server(id);
        TestDisk disk = server.durable().copy();
        disk.write(new HardState(term, Optional.empty()));
        startServer(server.self(), server.core().membership(), disk);
    }

    // --- events ---

    private static void advanceUntilCampaign(TestServer server) {
        long term = server.core().currentTerm();
        boolean campaigns = false;
        for (int i = 0; i < 100 && !campaigns; i++) {
            server.advanceToDeadline();
            campaigns = switch (server.core().role()) {
                case PRE_CANDIDATE -> true;
                case CANDIDATE -> server.core().currentTerm() > term;
                default -> false;
            };
        }
    }

    private void propose(String[] args) {
        List<byte[]> commands = Setup.utf8(Arrays.copyOfRange(args, 1, args.length));
        onServers(args[0], server -> server.handle(new Input.Proposed(1, commands)));
    }

    private void deliver(String[] args) {
        for (Message message : take(args)) {
            if (crashed.contains(message.to().value())) {
                record("lost " + GoldenText.of(message));
            } else {
                record(GoldenText.of(message));
                onServers("" + message.to().value(), server -> server.receive(message));
            }
        }
    }

    private void persist(String[] args) {
        switch (args.length) {
            case 0 ->
                onServers("", server -> server.sync(slow.contains(server.self().value()) ? 0 : server.pendingWrites()));
            case 1 -> onServers(args[0], TestServer::sync);
            default -> onServers(args[0], server -> server.sync(Integer.parseInt(args[1])));
        }
    }

    private void restart(long id) {
        crashed.remove(id);
        server(id).restartWithSeed(id + 1_000);
    }

    /** Runs the disks and the network until they are idle. No time passes. */
    private void stabilize() {
        boolean busy = true;
        while (busy) {
            deliver(new String[0]);
            persist(new String[0]);
            onServers("", TestServer::completeLoads);
            onServers("", TestServer::storeChunks);
            busy = !network.isEmpty();
        }
    }

    /**
     * Applies an action to one server, or to all running servers if {@code id} is empty, and collects their messages
     * and core events.
     */
    private void onServers(String id, Consumer<TestServer> action) {
        servers.forEach((number, server) -> {
            if ((id.isEmpty() || id.equals(number.toString())) && !crashed.contains(number)) {
                long committed = server.reportedCommitIndex();
                action.accept(server);
                server.takeCoreEvents().forEach(notice -> record("n" + number + " " + GoldenText.of(notice)));
                server.takeSent().forEach(this::send);
                if (server.reportedCommitIndex() > committed) {
                    record("n" + number + " commits "
                            + GoldenText.entries(server, committed + 1, server.reportedCommitIndex()));
                }
            }
        });
    }

    private void send(Message message) {
        boolean partitioned = isolated.contains(message.from().value())
                || isolated.contains(message.to().value());
        if (partitioned) {
            record("lost " + GoldenText.of(message));
        } else {
            network.add(message);
        }
    }

    // --- selection ---

    private TestServer server(long id) {
        TestServer server = servers.get(id);
        if (server == null) {
            throw new IllegalArgumentException("there is no server " + id);
        }
        return server;
    }

    private List<Message> take(String[] links) {
        List<Message> taken = matching(links);
        List<Message> left = new ArrayList<>(network);
        taken.forEach(left::remove);
        network = left;
        return taken;
    }

    private List<Message> matching(String[] links) {
        Predicate<Message> isOnLink = message -> links.length == 0
                || Arrays.asList(links)
                        .contains(message.from().value() + "->" + message.to().value());
        return network.stream().filter(isOnLink).toList();
    }

    private static List<Long> numbers(String[] words) {
        return Arrays.stream(words).map(Long::parseLong).toList();
    }

    private static long nanos(String word) {
        if (!word.endsWith("ms")) {
            throw new IllegalArgumentException("expected a time in ms: " + word);
        }
        return 1_000_000 * Long.parseLong(word.substring(0, word.length() - 2));
    }
}
